package dev.concordat.participant.internal.spring.diagnostics;

import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import java.util.stream.Collectors;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports an {@link UnfitDatabaseException} at startup, with the changes that the database needs. */
public class UnfitDatabaseFailureAnalyzer extends AbstractFailureAnalyzer<UnfitDatabaseException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, UnfitDatabaseException cause) {
        return new FailureAnalysis(
                "The database cannot participate in global transactions: " + cause.getMessage() + ".",
                cause.findings().stream().map(Diagnosis::remedy).collect(Collectors.joining(" ")),
                rootFailure);
    }
}

package dev.concordat.participant.internal.recovery;

import java.util.List;
import java.util.stream.Collectors;

/** Thrown if a database, as currently configured, cannot participate in global transactions. */
public class UnfitDatabaseException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient List<Diagnosis> findings;

    /** Creates the exception from at least one finding. */
    public UnfitDatabaseException(List<Diagnosis> findings) {
        super(findings.stream().map(Diagnosis::problem).collect(Collectors.joining("; ")));
        this.findings = List.copyOf(findings);
    }

    /** Returns the problems that were found. */
    public List<Diagnosis> findings() {
        return findings;
    }

    /** Returns a copy whose findings name one of several DataSources. */
    public UnfitDatabaseException forDataSource(String dataSource) {
        return new UnfitDatabaseException(findings.stream()
                .map(
                        finding -> new Diagnosis(
                                "DataSource '" + dataSource + "': " + finding.problem(),
                                finding.remedy()
                                        + " If the DataSource is never part of a global transaction, list the bean in"
                                        + " concordat.participant.excluded-data-sources, which gives up atomicity for its writes."))
                .toList());
    }
}

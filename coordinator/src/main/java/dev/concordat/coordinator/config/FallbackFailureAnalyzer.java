package dev.concordat.coordinator.config;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** The fallback failure analyzer. It reports any startup failure in one sentence and logs the stack trace at DEBUG. */
@Order(Ordered.LOWEST_PRECEDENCE)
final class FallbackFailureAnalyzer implements FailureAnalyzer {

    private static final Logger LOGGER = LoggerFactory.getLogger(FallbackFailureAnalyzer.class);

    @Override
    public FailureAnalysis analyze(Throwable failure) {
        LOGGER.atDebug().setCause(failure).log("The node did not start");
        return new FailureAnalysis(
                StartupFailureAnalyzer.rootMessage(failure) + ".",
                "Start with --logging.level.dev.concordat=debug to see the stack trace.",
                failure);
    }
}

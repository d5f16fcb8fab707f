package dev.concordat.coordinator.config;

import dev.concordat.coordinator.log.NewerLevelException;
import dev.concordat.coordinator.log.raft.LogStartException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.web.server.PortInUseException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains in one paragraph why a node did not start, for the causes that an operator can fix. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class StartupFailureAnalyzer implements FailureAnalyzer {

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        // Checked first, because the log wraps it in an exception whose advice is meant for a corrupt log.
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NewerLevelException newerLevel) {
                return new FailureAnalysis("concordat.data-dir: " + newerLevel.getMessage(), null, failure);
            }
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String description = description(cause);
            if (description != null) {
                return new FailureAnalysis(description, null, failure);
            }
        }
        return null;
    }

    private static @Nullable String description(Throwable cause) {
        return switch (cause) {
            case InvalidConfigurationException fault -> fault.getMessage();
            case LogStartException fault -> "concordat.data-dir: " + fault.getMessage();
            case PortInUseException fault ->
                "server.port: port " + fault.getPort()
                        + " is in use, perhaps by another coordinator. Stop that process,"
                        + " or set server.port to a free port.";
            case BeanCreationException fault ->
                "sslBundleRegistry".equals(fault.getBeanName())
                        ? "spring.ssl.bundle: a certificate or key cannot be read ("
                                + NestedExceptionUtils.getMostSpecificCause(fault)
                                        .getClass()
                                        .getSimpleName() + ": " + rootMessage(fault)
                                + "). Correct the file that is named, or its password."
                        : null;
            case BindException fault ->
                fault.getName() + ": its value cannot be read as a "
                        + fault.getTarget().getType().toString().replaceAll(".*\\.", "") + " ("
                        + rootMessage(fault) + "). Correct it; durations are written like PT30S, PT1H or 30s.";
            default -> null;
        };
    }

    static String rootMessage(Throwable failure) {
        Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
        return root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    }
}

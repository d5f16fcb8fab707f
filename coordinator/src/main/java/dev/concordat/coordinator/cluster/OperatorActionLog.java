package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.request.Parameters;
import dev.concordat.coordinator.web.request.Texts;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Records operators' cluster actions in the replicated log. An action is recorded before it runs, so none is missing.
 */
@Component
final class OperatorActionLog {

    private final Coordinator coordinator;

    OperatorActionLog(Coordinator coordinator) {
        this.coordinator = coordinator;
    }

    /**
     * Records an action.
     *
     * @param node the target node, or null for the whole cluster
     * @param reason the operator's reason, as given in the query string
     * @throws dev.concordat.coordinator.web.problem.ProblemException if the caller is not an operator or the reason is invalid
     */
    void record(HttpServletRequest request, String action, @Nullable String node, @Nullable String reason) {
        String operator = Callers.requireOperator(request).name();
        String validReason = Parameters.parseOptional("reason", reason, Texts::sanitizeReason);
        coordinator.record(new Command.RecordAction(operator, action, node, validReason));
    }
}

package dev.concordat.coordinator.action;

import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.transaction.Command.RecordAction;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.request.Parameters;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.internal.OperatorHeader;
import dev.concordat.protocol.internal.StarterAgent;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Identifies the requests of operators. */
public final class Operators {

    private Operators() {}

    /**
     * Describes the action that the request asks for.
     *
     * @throws dev.concordat.coordinator.web.problem.ProblemException if the caller is not an operator
     */
    public static RecordAction action(
            HttpServletRequest request, String action, @Nullable String subject, @Nullable String reason) {
        return new RecordAction(
                Callers.requireOperator(request).name(),
                action,
                subject,
                Parameters.parseOptional("reason", reason, Texts::sanitizeReason));
    }

    /**
     * Whether a request that applications also send is an operator's intervention. On a cluster without tokens every caller has the
     * operator role, so the role alone does not tell.
     *
     * @param owner the principal that owns the transaction or lock, or null
     * @param mayBeCallers whether it can belong to a REST caller without a token
     */
    public static boolean intervenes(HttpServletRequest request, @Nullable String owner, boolean mayBeCallers) {
        Caller caller = Callers.of(request);
        if (!caller.isOperator() || StarterAgent.NAME.equals(request.getHeader(HttpHeaders.USER_AGENT))) {
            return false;
        }
        boolean isOwn = caller.principal() == null
                ? caller.isAnyone() && mayBeCallers
                : caller.principal().equals(owner);
        return !isOwn || request.getHeader(OperatorHeader.NAME) != null;
    }
}

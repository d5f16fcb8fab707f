package dev.concordat.coordinator.web.problem;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.StarterAgent;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Ends a request with a {@link Problem}. It has no stack trace, because it is a response and not a fault. */
public final class ProblemException extends RuntimeException {

    private final Problem problem;
    private final String detail;
    private final transient @Nullable TransactionId transaction;
    private final @Nullable AbortReason reason;

    ProblemException(
            Problem problem, String detail, @Nullable TransactionId transaction, @Nullable AbortReason reason) {
        super(problem.slug() + ": " + detail, null, false, false);
        this.problem = problem;
        this.detail = detail;
        this.transaction = transaction;
        this.reason = reason;
    }

    public ProblemException withTransaction(TransactionId id) {
        return new ProblemException(problem, detail, id, reason);
    }

    public ProblemException withReason(AbortReason abortReason) {
        return new ProblemException(problem, detail, transaction, abortReason);
    }

    /** Returns this problem with a type that the client knows. A starter of 0.12.0 takes any other for an unknown outcome. */
    public ProblemException forClientOf(HttpServletRequest request) {
        boolean unknownType = problem == Problem.LOW_DISK_SPACE
                && StarterAgent.NAME.equals(request.getHeader(HttpHeaders.USER_AGENT))
                && !problem.slug().equals(request.getHeader(StarterAgent.PROBLEMS_HEADER));
        return unknownType ? new ProblemException(Problem.UNAVAILABLE, detail, transaction, reason) : this;
    }

    public String detail() {
        return detail;
    }

    public Problem problem() {
        return problem;
    }

    public ProblemView view(@Nullable TransactionId fallback, HistoryLink link) {
        TransactionId id = transaction == null ? fallback : transaction;
        return new ProblemView(
                problem.type(),
                problem.title(),
                problem.status(),
                detail,
                id == null ? null : id.value(),
                reason == null ? null : reason.wireName(),
                link.pathFor(problem, id));
    }
}

package dev.concordat.participant.internal.adapter.servlet;

import static java.util.Map.entry;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalDeadlockException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.IdempotencyKeyInUseException;
import dev.concordat.participant.IdempotencyKeyReusedException;
import dev.concordat.participant.InvalidIdempotencyKeyException;
import dev.concordat.participant.InvalidSagaIdException;
import dev.concordat.participant.ResultUnavailableException;
import dev.concordat.participant.SagaNotSuspendedException;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.participant.lock.StaleTokenException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.ErrorResponse;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Chooses the response to an exception of the starter. The status is that of its {@code @ResponseStatus}, unless its state
 * selects another. The texts are fixed, because messages name hosts, tables and methods. Clients repeat a request after 503, so
 * that status is only for work that has not committed.
 */
final class ExceptionStatus {

    private static final String RETRY = "The request could not be completed now. Retry later.";

    private static final Map<Class<?>, String> DETAILS = Map.ofEntries(
            entry(
                    InvalidIdempotencyKeyException.class,
                    "The idempotency key is missing, blank or longer than 255 characters."),
            entry(InvalidSagaIdException.class, "The id of the operation is malformed."),
            entry(
                    IdempotencyKeyReusedException.class,
                    "The idempotency key belongs to a different request. Use a new key."),
            entry(
                    IdempotencyKeyInUseException.class,
                    "A request with this idempotency key is in progress. Retry with the same key."),
            entry(
                    ResultUnavailableException.class,
                    "A request with this idempotency key has taken effect, but its result is unavailable."),
            entry(
                    UnknownOutcomeException.class,
                    "The request may have taken effect. Retry only with the same idempotency key."),
            entry(GlobalTransactionAbortedException.class, "The transaction was aborted."),
            entry(SagaNotSuspendedException.class, "The operation is in progress or has finished."),
            entry(StaleTokenException.class, "The request has lost its lock to a later one."),
            entry(GlobalDeadlockException.class, RETRY),
            entry(SnapshotUnavailableException.class, RETRY));

    private ExceptionStatus() {}

    /** Searches the causes too, as Spring does, up to an exception that has a status of its own. */
    static Optional<ErrorResponseException> find(Throwable thrown) {
        Set<Throwable> seen = new HashSet<>();
        for (Throwable cause = thrown; cause != null && seen.add(cause); cause = cause.getCause()) {
            ErrorResponseException byState = byState(cause);
            if (byState != null) {
                return Optional.of(byState);
            }
            ResponseStatus declared =
                    AnnotatedElementUtils.findMergedAnnotation(cause.getClass(), ResponseStatus.class);
            if (declared != null) {
                return detailOf(cause).map(detail -> error(declared.code(), detail));
            }
            if (cause instanceof ErrorResponse) {
                break;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> detailOf(Throwable thrown) {
        return DETAILS.keySet().stream()
                .filter(type -> type.isInstance(thrown))
                .findAny()
                .map(DETAILS::get);
    }

    private static @Nullable ErrorResponseException byState(Throwable thrown) {
        if (thrown instanceof SagaNotSuspendedException saga
                && saga.state() == SagaNotSuspendedException.State.NOT_FOUND) {
            return error(HttpStatus.NOT_FOUND, "The operation does not exist, or has finished.");
        }
        boolean temporary = (thrown instanceof BranchRefusedException refused && refused.isOverload())
                || (thrown instanceof GlobalTransactionAbortedException aborted && aborted.isTransient())
                || (thrown instanceof SagaNotSuspendedException saga
                        && saga.state() == SagaNotSuspendedException.State.UNAVAILABLE);
        return temporary ? error(HttpStatus.SERVICE_UNAVAILABLE, RETRY) : null;
    }

    private static ErrorResponseException error(HttpStatus status, String detail) {
        ErrorResponseException error = new ErrorResponseException(status);
        error.setDetail(detail);
        if (status == HttpStatus.SERVICE_UNAVAILABLE) {
            error.getHeaders().set(HttpHeaders.RETRY_AFTER, Problems.RETRY_AFTER);
        }
        return error;
    }
}

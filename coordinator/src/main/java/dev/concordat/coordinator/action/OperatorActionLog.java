package dev.concordat.coordinator.action;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.IndeterminateException;
import dev.concordat.coordinator.runtime.InsufficientSpaceException;
import dev.concordat.coordinator.runtime.OverloadedException;
import dev.concordat.coordinator.runtime.UnavailableException;
import dev.concordat.coordinator.transaction.ActionResult;
import dev.concordat.coordinator.transaction.ActionResult.Kind;
import dev.concordat.coordinator.transaction.Command.RecordAction;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.id.TransactionIds;
import java.time.InstantSource;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/**
 * Records operator actions and their results in the replicated log. If a result cannot be written, this node logs it, and the
 * operator still gets the action's own response. Thread-safe.
 */
@Component
public final class OperatorActionLog {

    private static final Logger LOGGER = LoggerFactory.getLogger(OperatorActionLog.class);

    private final Coordinator coordinator;
    private final TransactionIds ids;

    OperatorActionLog(Coordinator coordinator, InstantSource clock) {
        this.coordinator = coordinator;
        this.ids = new TransactionIds(clock);
    }

    /** An action that is recorded with an unknown result. */
    public final class Attempt {

        private final RecordAction action;
        private final TransactionId id = ids.next();

        private Attempt(RecordAction action) {
            this.action = action;
        }

        /** Runs a part of the action, and records the problem if it has one. */
        public void run(Runnable work) {
            try {
                work.run();
            } catch (ProblemException problem) {
                end(kindOf(problem), problem.detail());
                throw problem;
            }
        }

        public void end(Kind kind, @Nullable String detail) {
            write(action.with(new ActionResult(id, kind, sanitize(detail))));
        }
    }

    /** Records an action before it runs, so that it is not missing if this node stops or loses its leader. */
    public Attempt begin(RecordAction action) {
        // Without a majority, a read fails for certain, whereas the outcome of a write would be unknown.
        coordinator.read();
        Attempt attempt = new Attempt(action);
        coordinator.record(action.with(new ActionResult(attempt.id, Kind.UNKNOWN, null)));
        return attempt;
    }

    /** Runs an action that is one command. The state machine records it if it takes effect, and this method if it does not. */
    public <T> T recordingFailure(RecordAction action, Supplier<T> command) {
        try {
            return command.get();
        } catch (ProblemException problem) {
            record(action, kindOf(problem), problem.detail());
            throw problem;
        } catch (UnavailableException | OverloadedException | InsufficientSpaceException refused) {
            warn(action, Kind.REFUSED);
            throw refused;
        } catch (IndeterminateException unknown) {
            warn(action, Kind.UNKNOWN);
            throw unknown;
        }
    }

    /** Records an action that has ended. */
    public void record(RecordAction action, Kind kind, @Nullable String detail) {
        write(action.with(new ActionResult(ids.next(), kind, sanitize(detail))));
    }

    private void write(RecordAction action) {
        try {
            coordinator.record(action);
        } catch (UnavailableException
                | OverloadedException
                | InsufficientSpaceException
                | IndeterminateException unwritten) {
            LOGGER.atDebug().setCause(unwritten).log("The log did not accept the result of an operator's action");
            warn(action, Objects.requireNonNull(action.result()).kind());
        }
    }

    private static void warn(RecordAction action, Kind result) {
        LOGGER.atWarn()
                .addKeyValue("operator", action.operator())
                .addKeyValue("action", action.action())
                .addKeyValue("subject", action.subject())
                .addKeyValue("result", result.wireName())
                .log("The result of an operator's action could not be recorded in the cluster");
    }

    /** After a server error, the action may have taken effect or may still do so. */
    private static Kind kindOf(ProblemException problem) {
        return problem.problem().status() < 500 ? Kind.REFUSED : Kind.UNKNOWN;
    }

    private static @Nullable String sanitize(@Nullable String detail) {
        return detail == null ? null : Texts.sanitizeReason(detail);
    }
}

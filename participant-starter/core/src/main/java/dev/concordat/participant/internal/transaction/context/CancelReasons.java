package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.branch.CancelReason;
import dev.concordat.participant.branch.CancelReason.Kind;
import dev.concordat.protocol.CancelCause;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts the coordinators' causes to reasons, and offers the reason to the cancel handler that runs on this thread. */
public final class CancelReasons {

    private record RunningCancel(BranchKey branch, Supplier<CancelReason> reason) {}

    private static final ScopedLocal<RunningCancel> RUNNING = new ScopedLocal<>();

    private CancelReasons() {}

    /** Converts a cause, which is null if a coordinator gave none. */
    public static CancelReason of(@Nullable CancelCause cause) {
        if (cause == null) {
            return new CancelReason(Kind.UNKNOWN, null);
        }
        Kind kind = switch (cause.kind()) {
            case CancelCause.REJECTED -> Kind.REJECTED;
            case CancelCause.EXPIRED -> Kind.EXPIRED;
            case CancelCause.OPERATOR -> Kind.OPERATOR;
            case CancelCause.FAILED -> Kind.FAILED;
            case CancelCause.TURN_FAILED -> Kind.TURN_FAILED;
            case CancelCause.STEP_FAILED -> Kind.STEP_FAILED;
            default -> Kind.UNKNOWN;
        };
        return new CancelReason(kind, cause.text());
    }

    /** Offers the reason until the result is closed. The supplier runs only if the handler requests it. */
    public static BranchScope.Binding bind(BranchKey branch, Supplier<CancelReason> reason) {
        return RUNNING.bind(new RunningCancel(branch, reason));
    }

    /** Returns empty unless the branch's cancel handler is running. */
    public static Optional<CancelReason> find(BranchKey branch) {
        return Optional.ofNullable(RUNNING.get())
                .filter(cancel -> cancel.branch().equals(branch))
                .map(cancel -> cancel.reason().get());
    }
}

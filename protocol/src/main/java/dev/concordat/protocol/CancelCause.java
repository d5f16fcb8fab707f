package dev.concordat.protocol;

import dev.concordat.protocol.internal.AbortPrefix;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: why a branch is cancelled.
 *
 * @param kind one of the constants; a later version may have more
 * @param text the reason that a service or an operator gave, or a description of the failure
 */
public record CancelCause(String kind, @Nullable String text) {

    /** The query parameter with which {@code POST /v1/outcomes} also returns causes. */
    public static final String PARAMETER = "causes";

    public static final String REJECTED = "rejected";
    public static final String EXPIRED = "expired";
    public static final String OPERATOR = "operator";
    public static final String FAILED = "failed";
    public static final String TURN_FAILED = "turn-failed";
    public static final String STEP_FAILED = "step-failed";

    /**
     * Returns the cause of an abort. Only a prefix at the start counts, so no text can pass for another kind.
     *
     * @param detail the detail of the timeline's event {@code abort-decided}
     */
    public static CancelCause ofAbort(String detail, boolean byOperator) {
        String text = AbortPrefix.REQUESTED.strip(detail);
        if (AbortPrefix.REJECTED.isAtStartOf(text) || text.equals(AbortPrefix.REJECTED.code())) {
            return new CancelCause(REJECTED, AbortPrefix.REJECTED.parse(text).orElse(null));
        }
        if (byOperator) {
            return new CancelCause(OPERATOR, text.isEmpty() ? null : text);
        }
        String rest = AbortPrefix.DEADLINE_PASSED.strip(text);
        if (!rest.equals(text) && !AbortPrefix.INITIATOR_SILENT.isAtStartOf(rest)) {
            return new CancelCause(EXPIRED, null);
        }
        return new CancelCause(FAILED, rest.isEmpty() ? null : rest);
    }

    public CancelCause withoutText() {
        return new CancelCause(kind, null);
    }
}

package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.AbortPrefix;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a transaction is rollback-only.
 *
 * @param reason short reason code
 * @param detail the explanation and remedy for exceptions. It may hold personal data, in a path or an exception's message
 * @param summary one sentence without such data; null if the general one for the reason suffices
 */
public record AbortCause(
        String reason, String detail, @Nullable String summary) {

    /**
     * Marks the detail of a refusal that a retry can avoid. It is part of the text, which coordinators and services of any
     * version forward.
     */
    public static final String SERIALIZATION_FAILURE = AbortPrefix.SERIALIZATION_FAILURE.format("");

    public AbortCause(String reason, String detail) {
        this(reason, detail, null);
    }

    public AbortCause(AbortCode code, String detail) {
        this(code.wireName(), detail, null);
    }

    public AbortCause(AbortCode code, String detail, @Nullable String summary) {
        this(code.wireName(), detail, summary);
    }

    /** Returns the cause for a step that a retry of its call would see, and that a commit would then cancel. */
    public static AbortCause ofFailedCall(BranchId step) {
        return new AbortCause(
                AbortCode.FAILED_CALL,
                "a call failed after its step " + step
                        + " may have taken effect. Retry the whole saga, or let the callee fail inside the try");
    }

    /** Reduces a text to one line of printable ASCII, as headers and the contract require. */
    public static String oneLine(String text, int maxLength) {
        String line = text.replaceAll("[^\\x20-\\x7e]", "?");
        return line.length() <= maxLength ? line : line.substring(0, maxLength);
    }

    public boolean is(AbortCode code) {
        return reason.equals(code.wireName());
    }

    /** Returns the text that may be stored and logged. Only this leaves the service for a coordinator. */
    public String sentence() {
        return summary != null
                ? summary
                : AbortCode.find(reason)
                        .map(code -> GeneralSentences.of(code, detail))
                        .orElse("a called service or a coordinator aborted it");
    }
}

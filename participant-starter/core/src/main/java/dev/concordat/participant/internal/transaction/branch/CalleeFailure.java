package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.StructuredField;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of {@link CallDecision#HEADER} with which a callee explains a call that has failed or cannot commit.
 *
 * @param participant the callee's name
 * @param cause a {@linkplain AbortCause#sentence sentence} without personal data; null if the callee's starter knows none
 */
public record CalleeFailure(String participant, @Nullable String cause) {

    /** Proxies limit the size of response headers. */
    private static final int MAX_CAUSE = 300;

    /** Returns the parameters to append to the header. */
    public String format() {
        return ";participant=" + StructuredField.quote(participant)
                + (cause == null ? "" : ";cause=" + StructuredField.quote(AbortCause.oneLine(cause, MAX_CAUSE)));
    }

    /** Returns empty if the value explains no failure of this call. */
    public static Optional<CalleeFailure> parse(@Nullable String value, BranchId call) {
        if (value == null || !value.contains("participant=")) {
            return Optional.empty();
        }
        try {
            StructuredField field = new StructuredField(value);
            field.bareItem();
            Map<String, Object> parameters = field.parameters();
            return call.value().equals(parameters.get("call")) && parameters.get("participant") instanceof String name
                    ? Optional.of(new CalleeFailure(name, parameters.get("cause") instanceof String text ? text : null))
                    : Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the cause with the service in which it occurred. */
    public Optional<String> sentence() {
        return Optional.ofNullable(cause).map(text -> "in " + participant + ", " + text);
    }
}

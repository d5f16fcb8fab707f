package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.internal.StructuredField;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of {@link CallDecision#HEADER} from which an initiator learns whether to retry its transaction.
 *
 * @param conflict the conflict on which the call has failed, at any depth; null if there is none
 * @param independentCommit whether another global transaction may have committed during the call, which a retry would repeat
 */
public record ConflictReport(@Nullable Conflict conflict, boolean independentCommit) {

    private static final ConflictReport NONE = new ConflictReport(null, false);
    private static final String CONFLICT = "conflict";
    private static final String INDEPENDENT_COMMIT = "independent-commit";

    /** Returns the parameters to append to the header. */
    public String format() {
        return (conflict == null ? "" : ";" + CONFLICT + "=" + conflict.wireName())
                + (independentCommit ? ";" + INDEPENDENT_COMMIT : "");
    }

    /** A value that is malformed, or is about another call, reports nothing. */
    public static ConflictReport parse(String value, BranchId call) {
        if (!value.contains(CONFLICT) && !value.contains(INDEPENDENT_COMMIT)) {
            return NONE;
        }
        try {
            StructuredField field = new StructuredField(value);
            field.bareItem();
            Map<String, Object> parameters = field.parameters();
            Object conflict = parameters.get(CONFLICT);
            return call.value().equals(parameters.get("call"))
                    ? new ConflictReport(
                            conflict == null ? null : Conflict.parse(conflict),
                            parameters.containsKey(INDEPENDENT_COMMIT))
                    : NONE;
        } catch (IllegalArgumentException malformed) {
            return NONE;
        }
    }
}

package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.StructuredField;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a callee has done with the work of a call. The response states it, because error pages, filters and proxies can change the
 * status after the callee has decided.
 */
public enum CallDecision {
    /** The call has succeeded, and its work commits with the transaction. */
    KEPT,
    /** The call has failed after it may have written, and its work is rolled back. */
    UNDONE,
    /** The call has failed before any work. */
    FAILED;

    /** The response header, trailer or attachment. */
    public static final String HEADER = "Concordat-Call";

    /** Returns the header's value. The ids expose a value that comes from a cache, or was copied from another response. */
    public String format(TransactionId transaction, BranchId call) {
        return token() + ";transaction=" + StructuredField.quote(transaction.value()) + ";call="
                + StructuredField.quote(call.value());
    }

    /** Returns empty if the value has no decision about this call. */
    public static Optional<CallDecision> parse(@Nullable String value, BranchId call) {
        if (value == null || value.isEmpty()) {
            return Optional.empty();
        }
        try {
            StructuredField field = new StructuredField(value);
            Object token = field.bareItem();
            return call.value().equals(field.parameters().get("call"))
                    ? Stream.of(values())
                            .filter(decision -> decision.token().equals(token))
                            .findFirst()
                    : Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private String token() {
        return name().toLowerCase(Locale.ROOT);
    }
}

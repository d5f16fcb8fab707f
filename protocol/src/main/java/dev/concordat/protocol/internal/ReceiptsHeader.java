package dev.concordat.protocol.internal;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Vote;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The header {@value #NAME}: for each held branch, the sum of the receipts of the accepted executions (contract.md 4). A
 * successful response and a commit request carry it. A branch that it omits has an unknown sum.
 */
public final class ReceiptsHeader {

    public static final String NAME = "Concordat-Receipts";

    /** The abort reason that an initiator reports for a mismatch. */
    public static final String MISMATCH_REASON = AbortPrefix.LOST_CALL.code();

    /** The start of the text of such an abort, because the log has no reason of that name. */
    public static final String MISMATCH_PREFIX = AbortPrefix.LOST_CALL.format("");

    private static final HexFormat HEX = HexFormat.of();
    private static final int DIGITS = 16;

    private ReceiptsHeader() {}

    /** Returns the field value of the response to {@code call}, or of a commit request if that is null. */
    public static String format(Map<BranchId, Long> sums, @Nullable BranchId call) {
        String suffix = call == null ? "" : ";call=" + StructuredField.quote(call.value());
        return sums.entrySet().stream()
                .map(sum -> StructuredField.quote(sum.getKey().value()) + ";sum=\"" + HEX.toHexDigits(sum.getValue())
                        + "\"" + suffix)
                .collect(Collectors.joining(", "));
    }

    /**
     * Reads the field value of the response to {@code call}, or of a commit request if that is null. The items of another call
     * are ignored: a service that does not add receipts up may have copied them from a response that it received.
     *
     * @throws IllegalArgumentException if the value is malformed
     */
    public static Map<BranchId, Long> parse(@Nullable String value, @Nullable BranchId call) {
        Map<BranchId, Long> sums = new LinkedHashMap<>();
        StructuredField field = new StructuredField(value == null ? "" : value);
        for (boolean more = !field.isAtEnd(); more; more = field.nextMember()) {
            BranchId branch = new BranchId(field.string());
            Map<String, Object> parameters = field.parameters();
            if (!(parameters.get("sum") instanceof String sum) || sum.length() != DIGITS) {
                throw new IllegalArgumentException("the sum of branch " + branch + " needs 16 hexadecimal digits");
            }
            boolean applies = call == null || call.value().equals(parameters.get("call"));
            if (applies && sums.put(branch, HexFormat.fromHexDigitsToLong(sum)) != null) {
                throw new IllegalArgumentException("branch " + branch + " has two sums");
            }
        }
        return sums;
    }

    /** Returns the detail of a holder's vote. The coordinators relay it unread. */
    public static String voteDetail(long sum) {
        return "receipts=" + HEX.toHexDigits(sum);
    }

    /**
     * Returns why a branch with this vote must not commit, if its holder has kept other executions than the accepted ones. A vote
     * without a sum does not match, because it may be the repeat of one that did not. A read-only branch has never written.
     *
     * @param total the initiator's sum; null if it is unknown
     */
    public static Optional<String> findMismatch(
            BranchId branch, @Nullable Long total, @Nullable Vote vote, @Nullable String detail) {
        return total == null || vote != Vote.PREPARED || voteDetail(total).equals(detail)
                ? Optional.empty()
                : Optional.of("the receipts of held branch " + branch + " do not match the responses that the initiator"
                        + " received, as when a proxy or HTTP client repeats a call and discards a response");
    }
}

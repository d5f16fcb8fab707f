package dev.concordat.protocol.internal;

import dev.concordat.protocol.BranchId;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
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

    /** The fix for receipts that do not arrive. */
    public static final String REMEDY =
            "Make every proxy forward the header " + NAME + ", and every service on the way add it up";

    private static final String VOTE_PREFIX = "receipts=";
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
        return VOTE_PREFIX + HEX.toHexDigits(sum);
    }

    /** Whether a vote with this detail comes from a holder that issues receipts. */
    static boolean hasSum(@Nullable String voteDetail) {
        return voteDetail != null && voteDetail.startsWith(VOTE_PREFIX);
    }
}

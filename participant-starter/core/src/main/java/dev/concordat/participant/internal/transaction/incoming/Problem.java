package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.coordinator.client.TicketClient;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.context.WriteGuard;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionHeader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An RFC 9457 problem response. Its texts come from the starter, so only quotes and backslashes need escaping. */
public record Problem(int status, String slug, String title, String detail) {

    public static final String MEDIA_TYPE = "application/problem+json";

    public static final int BAD_REQUEST = 400;
    public static final int FORBIDDEN = 403;
    public static final int CONFLICT = 409;
    public static final int NOT_IMPLEMENTED = 501;
    public static final int UNAVAILABLE = 503;
    static final int GATEWAY_TIMEOUT = 504;

    /** The remedy for a caller without a starter that has written the header itself. */
    static final String COPY_CONTEXT =
            "A caller without the starter sends the 'context' that POST /v1/transactions" + " has returned, unchanged";

    static final String UNKNOWN_CLUSTER = "unknown-cluster";
    static final String FUTURE_ID = "id-from-the-future";

    /** The response of an application that has no participant name and does not need one. */
    public static final Problem NOT_A_PARTICIPANT = new Problem(
            NOT_IMPLEMENTED,
            "no-participant",
            "Not a participant",
            "this service has no participant name and only embedded databases,"
                    + " so it cannot participate in a global transaction; nothing was"
                    + " done. Set spring.application.name and use PostgreSQL, MySQL or MariaDB.");

    /** Why a call is not accepted if no instance holds the work of earlier ones. */
    public static final String HOLDER_LOST =
            "the instance that held the local transaction of its earlier calls has stopped or rolled it back,"
                    + " so abort the transaction";

    /** Returns the problem of a call that may succeed in a new transaction. */
    public static Problem notAccepting(String reason) {
        return new Problem(UNAVAILABLE, "overloaded", "Not accepting branches", reason + "; nothing was done");
    }

    static Problem malformedContext(IllegalArgumentException cause) {
        return new Problem(
                BAD_REQUEST,
                "invalid-request",
                "Malformed " + TransactionHeader.NAME,
                printable(cause.getMessage() + "; nothing was done. " + COPY_CONTEXT));
    }

    /** Returns the coordinator's problem for a call with a ticket, if it says that the transaction is decided. */
    static Optional<Problem> relayed(TicketClient.Reply reply) {
        return reply instanceof TicketClient.Reply.Rejected rejected
                        && Set.of("transaction-aborted", "transaction-committed")
                                .contains(rejected.slug())
                ? Optional.of(new Problem(
                        CONFLICT, rejected.slug(), "The transaction has ended", printable(rejected.detail())))
                : Optional.empty();
    }

    private static String printable(String text) {
        return text.replaceAll("[^\\x20-\\x7e]", " ");
    }

    /** Returns the problem of a read-only call that tried to write. */
    public static Problem rejectedWrite(String cause) {
        return new Problem(CONFLICT, "branch-refused", "Refused", printable(WriteGuard.explainRejection(cause)));
    }

    /** Returns the problem of a call that fails its consistent read. */
    public static Problem notInSnapshot(String cause) {
        return new Problem(CONFLICT, "not-in-snapshot", "Not in the snapshot", printable(cause));
    }

    /** Returns the headers of a call that this problem rejects before any work. */
    public Map<String, String> rejectionHeaders() {
        Map<String, String> headers = new LinkedHashMap<>(Map.of(BranchesHeader.NAME, ""));
        if (status == NOT_IMPLEMENTED || slug.equals(UNKNOWN_CLUSTER) || slug.equals(FUTURE_ID)) {
            headers.putAll(refusalHeader(detail));
        } else if (slug.equals(Signatures.REFUSAL)) {
            headers.put(AbortHeader.NAME, new AbortHeader(slug, detail).format());
        }
        return headers;
    }

    static Map<String, String> refusalHeader(String cause) {
        return Map.of(
                CallParameters.REFUSAL_HEADER, new AbortHeader(AbortCode.BRANCH_REFUSED.wireName(), cause).format());
    }

    public byte[] json() {
        String json = "{\"type\":\"urn:concordat:problem:" + slug + "\",\"title\":\"" + title + "\",\"status\":"
                + status + ",\"detail\":\"" + detail.replace("\\", "\\\\").replace("\"", "\\\"") + "\"}";
        return json.getBytes(StandardCharsets.UTF_8);
    }
}

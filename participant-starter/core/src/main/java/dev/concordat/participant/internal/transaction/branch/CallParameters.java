package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.StructuredField;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of {@link TransactionHeader#NAME} that describe the caller's transaction rather than the call. A callee may
 * ignore them.
 *
 * @param singleTransaction whether the callee must apply the rules of a single transaction, which all but sagas have
 * @param holders the connections that the transaction holds; null if the caller does not send them
 * @param holderList the instances that hold them; null if the caller may not know all of them
 * @param method the HTTP method of the request for which the list was made; null if unknown
 * @param origin where the transaction began
 * @param heartbeat null unless the initiator sends heartbeats
 */
public record CallParameters(
        boolean singleTransaction,
        @Nullable Holders holders,
        @Nullable HolderList holderList,
        @Nullable String method,
        TransactionOrigin origin,
        @Nullable HeartbeatTerms heartbeat) {

    /** The response header with which a callee confirms the rules that it has applied. */
    public static final String RULES_HEADER = "Concordat-Rules";

    /** The response header that reports work which was refused for a permanent reason, in the form of an abort header. */
    public static final String REFUSAL_HEADER = "Concordat-Refusal";

    public static final String SINGLE_TRANSACTION = "single-transaction";

    private static final String RULES = "rules";
    private static final String METHOD = "method";

    /** Creates the parameters of a transaction without heartbeats. */
    public CallParameters(
            boolean singleTransaction,
            @Nullable Holders holders,
            @Nullable HolderList holderList,
            @Nullable String method,
            TransactionOrigin origin) {
        this(singleTransaction, holders, holderList, method, origin, null);
    }

    /** Creates the parameters of a caller that does not name the origin. */
    public CallParameters(
            boolean singleTransaction,
            @Nullable Holders holders,
            @Nullable HolderList holderList,
            @Nullable String method) {
        this(singleTransaction, holders, holderList, method, TransactionOrigin.UNKNOWN);
    }

    /** Reads a field value that {@link TransactionHeader#parse} accepts. */
    public static CallParameters parse(String value) {
        StructuredField field = new StructuredField(value);
        field.string();
        Map<String, Object> parameters = field.parameters();
        return new CallParameters(
                SINGLE_TRANSACTION.equals(parameters.get(RULES)),
                Holders.from(parameters),
                HolderList.from(parameters),
                parameters.get(METHOD) instanceof String method ? method : null,
                TransactionOrigin.from(parameters),
                HeartbeatTerms.from(parameters));
    }

    /**
     * Returns the parameters that apply to a request with this method. Code below the caller's starter may send the header with a
     * further request, such as a GET that polls after a POST. The list then lacks the holder that the first one has reached.
     */
    public CallParameters forRequest(String requestMethod) {
        return method == null || method.equals(requestMethod)
                ? this
                : new CallParameters(singleTransaction, holders, null, null, origin, heartbeat);
    }

    /** Returns the field value of this header with these parameters. */
    public String format(TransactionHeader header) {
        return header.format()
                + (singleTransaction ? ";" + RULES + "=" + SINGLE_TRANSACTION : "")
                + origin.format()
                + (heartbeat == null ? "" : heartbeat.format())
                + (holders == null ? "" : holders.format())
                + (method == null ? "" : ";" + METHOD + "=" + StructuredField.quote(method))
                + (holderList == null ? "" : holderList.format());
    }
}

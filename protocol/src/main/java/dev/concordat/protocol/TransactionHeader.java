package dev.concordat.protocol;

import dev.concordat.protocol.internal.ClusterIds;
import dev.concordat.protocol.internal.StructuredField;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The request header {@value #NAME}, an RFC 9651 item: {@code "01J…";timeout=29950;branch="1"} (contract.md 4).
 *
 * @param transaction the global transaction that the call belongs to
 * @param timeLeft the remaining timeout; no clocks are compared
 * @param branch the branch id that the caller gives to this call
 * @param redirectsReported whether the caller sees redirect responses and reads their branches, instead of letting its
 *     HTTP client follow them unseen
 * @param prepare when the callee must prepare
 * @param passedOnBy the callee instance that forwarded the call to the instance that holds the local transaction;
 *     absent if the call comes directly from its caller
 * @param acceptsCompactBranches whether the caller can parse {@link BranchesHeader#formatCompact()}
 * @param cluster the coordinator cluster that decides the transaction; absent for the callee's default cluster. A callee may
 *     ignore it, so the caller must check {@link BranchesHeader.Entry#cluster()}
 * @param locked whether the transaction holds transaction locks, as far as the caller knows
 * @param saga whether the callee must enlist its steps before their work. The timeout then has another parameter name,
 *     so that a callee without saga support, which would cancel out of order, rejects the call
 */
public record TransactionHeader(
        TransactionId transaction,
        Duration timeLeft,
        BranchId branch,
        boolean redirectsReported,
        PrepareMode prepare,
        @Nullable String passedOnBy,
        boolean acceptsCompactBranches,
        @Nullable String cluster,
        boolean locked,
        boolean saga) {

    /** Field name. */
    public static final String NAME = "Concordat-Transaction";

    /** Maximum accepted timeout, in milliseconds; it must fit a participant's nanosecond counter. */
    public static final long MAX_TIMEOUT_MILLIS = 99_999_999_999L;

    private static final String REDIRECTS = "redirects";
    private static final String REPORTED = "reported";
    private static final String PREPARE = "prepare";
    private static final String PASSED_ON = "passed-on";
    private static final String BRANCHES = "branches";
    private static final String COMPACT = "compact";
    private static final String LOCKS = "locks";
    private static final String HELD = "held";
    private static final String STEPS = "steps";
    private static final String ENLIST = "enlist";
    private static final String TIMEOUT = "timeout";
    private static final String SAGA_TIMEOUT = "saga-timeout";

    public TransactionHeader {
        if (cluster != null) {
            ClusterIds.check(cluster);
        }
    }

    /** Creates the header of a caller that may not see redirects, for a callee that prepares on return. */
    public TransactionHeader(TransactionId transaction, Duration timeLeft, BranchId branch) {
        this(transaction, timeLeft, branch, false, PrepareMode.ON_RETURN, null, false, null, false, false);
    }

    /** Returns this header for a caller that sees redirects. */
    public TransactionHeader withRedirectsReported() {
        return new TransactionHeader(
                transaction,
                timeLeft,
                branch,
                true,
                prepare,
                passedOnBy,
                acceptsCompactBranches,
                cluster,
                locked,
                saga);
    }

    /** Returns this header for a caller that can parse the compact branch list. */
    public TransactionHeader withCompactBranches() {
        return new TransactionHeader(
                transaction, timeLeft, branch, redirectsReported, prepare, passedOnBy, true, cluster, locked, saga);
    }

    /** Returns this header for a transaction of the given cluster. */
    public TransactionHeader withCluster(@Nullable String owner) {
        return new TransactionHeader(
                transaction,
                timeLeft,
                branch,
                redirectsReported,
                prepare,
                passedOnBy,
                acceptsCompactBranches,
                owner,
                locked,
                saga);
    }

    /** Returns this header for a transaction that does or does not hold locks. */
    public TransactionHeader withLocked(boolean holdsLocks) {
        return new TransactionHeader(
                transaction,
                timeLeft,
                branch,
                redirectsReported,
                prepare,
                passedOnBy,
                acceptsCompactBranches,
                cluster,
                holdsLocks,
                saga);
    }

    /** Returns this header for a transaction that is or is not a saga. */
    public TransactionHeader withSaga(boolean isSaga) {
        return new TransactionHeader(
                transaction,
                timeLeft,
                branch,
                redirectsReported,
                prepare,
                passedOnBy,
                acceptsCompactBranches,
                cluster,
                locked,
                isSaga);
    }

    /** Returns this header with the given prepare mode. */
    public TransactionHeader withPrepare(PrepareMode mode) {
        return new TransactionHeader(
                transaction,
                timeLeft,
                branch,
                redirectsReported,
                mode,
                passedOnBy,
                acceptsCompactBranches,
                cluster,
                locked,
                saga);
    }

    /** Returns this header as forwarded by the given instance, with the remaining timeout. */
    public TransactionHeader passedOn(String instance, Duration remaining) {
        return new TransactionHeader(
                transaction,
                remaining,
                branch,
                redirectsReported,
                prepare,
                instance,
                acceptsCompactBranches,
                cluster,
                locked,
                saga);
    }

    /** The field value. */
    public String format() {
        return StructuredField.quote(transaction.value())
                + ";" + (saga ? SAGA_TIMEOUT : TIMEOUT) + "=" + Math.max(0, timeLeft.toMillis())
                + ";branch=" + StructuredField.quote(branch.value())
                + (redirectsReported ? ";" + REDIRECTS + "=" + REPORTED : "")
                + (prepare == PrepareMode.ON_RETURN ? "" : ";" + PREPARE + "=" + prepare.wireName())
                + (passedOnBy == null ? "" : ";" + PASSED_ON + "=" + StructuredField.quote(passedOnBy))
                + (acceptsCompactBranches ? ";" + BRANCHES + "=" + COMPACT : "")
                + ClusterParameter.format(cluster) + (locked ? ";" + LOCKS + "=" + HELD : "")
                + (saga ? ";" + STEPS + "=" + ENLIST : "");
    }

    /**
     * Reads a field value; unknown parameters are ignored.
     *
     * @throws IllegalArgumentException if it is not a well-formed item, or a parameter is missing or out of bounds
     */
    public static TransactionHeader parse(String value) {
        StructuredField field = new StructuredField(value);
        String id = field.string();
        Map<String, Object> parameters = field.parameters();
        field.end();
        Object sagaTimeout = parameters.get(SAGA_TIMEOUT);
        Object timeLeft = sagaTimeout == null ? parameters.get(TIMEOUT) : sagaTimeout;
        if (!(timeLeft instanceof Long timeout) || timeout < 0 || timeout > MAX_TIMEOUT_MILLIS) {
            throw new IllegalArgumentException(
                    "timeout must be a whole number of milliseconds, at most " + MAX_TIMEOUT_MILLIS);
        }
        if (!(parameters.get("branch") instanceof String branch)) {
            throw new IllegalArgumentException("branch must be a string");
        }
        return new TransactionHeader(
                TransactionId.parse(id),
                Duration.ofMillis(timeout),
                new BranchId(branch),
                isText(parameters.get(REDIRECTS), REPORTED),
                isText(parameters.get(PREPARE), PrepareMode.ON_REQUEST.wireName())
                        ? PrepareMode.ON_REQUEST
                        : PrepareMode.ON_RETURN,
                parameters.get(PASSED_ON) instanceof CharSequence instance ? instance.toString() : null,
                isText(parameters.get(BRANCHES), COMPACT),
                ClusterParameter.parse(parameters),
                isText(parameters.get(LOCKS), HELD),
                sagaTimeout != null || isText(parameters.get(STEPS), ENLIST));
    }

    /** Whether a parameter has the expected value, as a token or as a string. */
    private static boolean isText(@Nullable Object value, String expected) {
        return value instanceof CharSequence text && expected.contentEquals(text);
    }
}

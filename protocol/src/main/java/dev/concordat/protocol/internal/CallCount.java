package dev.concordat.protocol.internal;

import dev.concordat.protocol.TransactionHeader;

/** The limit and the messages of a commit's {@code calls}, which the coordinator and the test kit share. */
public final class CallCount {

    /** The most calls with a ticket that one transaction may have. */
    public static final int MAX = 1_000;

    /** The start of the text of an abort for a wrong count, because the log has no reason of that name. */
    public static final String MISMATCH_PREFIX = AbortPrefix.CALL_COUNT.format("");

    /** The detail of the response to a commit that lacks the count. It omits the reported number, which proves nothing if copied. */
    public static final String MISSING =
            "The commit needs the number of calls, so nothing was decided. Send {\"calls\": n},"
                    + " where n is the number of your calls that succeeded and participated, as their response header"
                    + " Concordat-Call shows. A call that you"
                    + " repeated counts once.";

    /** The end of the text of an abort with fewer reported calls than expected, in every version. */
    public static final String WRITES_REMAIN = "its writes remain";

    private CallCount() {}

    /** Returns the text of the abort for a wrong count. The console reads both numbers from its first sentence. */
    public static String mismatch(int expected, int reported) {
        return AbortPrefix.CALL_COUNT.format("the commit expects " + expected + (expected == 1 ? " call" : " calls")
                + ", but the services have reported " + reported + ". "
                + (reported > expected
                        ? "A call was repeated, or succeeded without being counted, for example after a timeout"
                        : "A call has failed or has not ended, or did not participate: its service lacks the starter, it"
                                + " lacked the header " + TransactionHeader.NAME
                                + ", or a cache responded. A call without the"
                                + " starter or the header has committed on its own, and " + WRITES_REMAIN));
    }

    /** Returns the detail of the response to a repeated commit with another count. */
    public static String conflict(int expected, int committed) {
        return "The transaction is already committed with calls: " + committed + ", not " + expected
                + ", and that cannot be undone. Do further work in a new transaction.";
    }
}

package dev.concordat.participant.internal.transaction.context;

/** Explains the abort after a call whose work the callee has rolled back, although the caller receives a success. */
public final class UndoneCalls {

    private UndoneCalls() {}

    public static String explain(String route) {
        return "the call to " + route + " failed and its work was undone, but the caller received a success or a"
                + " redirect. An error page (ErrorController), a filter, a proxy or a client's interceptor has"
                + " replaced the error. Let the error reach the caller";
    }
}

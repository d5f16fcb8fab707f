package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.Recommended;
import dev.concordat.participant.internal.support.WarnOnce;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles a call whose work the callee has rolled back, although the caller receives a success. Thread-safe. */
public final class UndoneCalls {

    public static final String PROPERTY = "concordat.propagation.abort-on-undone-call";

    private static final Logger LOG = LoggerFactory.getLogger(UndoneCalls.class);

    /** The ids in a path must not cause one warning for each call. */
    private static final Pattern SEGMENT_WITH_ID = Pattern.compile("(?<![:/])/[^/\\d]*\\d[^/]*");

    private final WarnOnce routes = new WarnOnce();
    private final boolean aborts;

    /** {@code aborts} is the value of {@link #PROPERTY}. */
    public UndoneCalls(boolean aborts) {
        this.aborts = aborts;
    }

    /** Returns why the transaction must abort. Without the property, logs a warning instead. */
    public Optional<String> onSuccess(String route) {
        String remedy =
                "An error page (ErrorController), a filter, a proxy or a client's interceptor has replaced the error."
                        + " Let the error reach the caller";
        if (aborts) {
            return Optional.of(
                    "the call to " + route + " failed and its work was undone, but the caller received a success or a"
                            + " redirect. " + remedy);
        }
        if (routes.tryAcquire(SEGMENT_WITH_ID.matcher(route).replaceAll("/"))) {
            LOG.warn(
                    "A call failed and its work was undone, but the caller received a success or a redirect, so the transaction"
                            + " can commit without that work. " + remedy + ". " + Recommended.forFlag(PROPERTY)
                            + " aborts instead, route={}",
                    route);
        }
        return Optional.empty();
    }
}

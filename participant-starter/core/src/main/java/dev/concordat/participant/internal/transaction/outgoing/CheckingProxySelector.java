package dev.concordat.participant.internal.transaction.outgoing;

import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JVM's default proxy selector, which rejects the HTTP requests of a transaction that have passed none of the starter's
 * hooks. Most clients query it on the calling thread. The selector that it has replaced chooses every proxy.
 *
 * <p>The host lists come from the thread's scope. One instance therefore serves all application contexts, and keeps working in
 * a client that outlives them. Thread-safe.
 */
public final class CheckingProxySelector extends ProxySelector {

    private static final Object INSTALLATION = new Object();

    private final @Nullable ProxySelector delegate;
    private int users;

    private CheckingProxySelector(@Nullable ProxySelector delegate) {
        this.delegate = delegate;
    }

    /** Wraps the default selector unless it is wrapped already, and returns the wrapper, which the caller must release. */
    public static CheckingProxySelector install() {
        synchronized (INSTALLATION) {
            ProxySelector current = getDefault();
            CheckingProxySelector selector =
                    current instanceof CheckingProxySelector installed ? installed : new CheckingProxySelector(current);
            selector.users++;
            setDefault(selector);
            return selector;
        }
    }

    /** Restores the wrapped selector after the last user, unless the application has set another one. */
    public void release() {
        synchronized (INSTALLATION) {
            if (--users == 0 && equals(getDefault())) {
                setDefault(delegate);
            }
        }
    }

    @Override
    public List<Proxy> select(URI address) {
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope != null && !OwnRequests.isSending() && isHttp(address) && !AsyncRequests.isAnyInFlight(scope)) {
            MissingHook.checkUnhooked(scope, address);
        }
        return delegate == null ? List.of(Proxy.NO_PROXY) : delegate.select(address);
    }

    /** The sockets of JDBC drivers and brokers query the selector too, with the scheme {@code socket}. */
    private static boolean isHttp(URI address) {
        return "http".equalsIgnoreCase(address.getScheme()) || "https".equalsIgnoreCase(address.getScheme());
    }

    @Override
    public void connectFailed(URI address, SocketAddress proxy, IOException failure) {
        if (delegate != null) {
            delegate.connectFailed(address, proxy, failure);
        }
    }
}

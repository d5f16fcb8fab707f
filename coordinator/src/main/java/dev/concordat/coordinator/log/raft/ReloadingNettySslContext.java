package dev.concordat.coordinator.log.raft;

import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2SecurityUtil;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SupportedCipherSuiteFilter;

/**
 * A mutual TLS context that always uses the current certificates. Ratis keeps one context for its lifetime, and a
 * context's sessions can be resumed without a certificate check, so each change creates a new delegate.
 */
final class ReloadingNettySslContext extends SslContext {

    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private static final ApplicationProtocolConfig HTTP_2 = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2");

    private final Supplier<SSLContext> source;
    private final boolean clientMode;
    private volatile Delegate delegate;

    private record Delegate(SSLContext jdkContext, SslContext context) {}

    private ReloadingNettySslContext(Supplier<SSLContext> source, boolean clientMode) {
        this.source = source;
        this.clientMode = clientMode;
        this.delegate = createDelegate(source.get(), clientMode);
    }

    /** Creates a context for outgoing connections. */
    static ReloadingNettySslContext forClient(Supplier<SSLContext> source) {
        return new ReloadingNettySslContext(source, true);
    }

    /** Creates a context for incoming connections, which must present a client certificate. */
    static ReloadingNettySslContext forServer(Supplier<SSLContext> source) {
        return new ReloadingNettySslContext(source, false);
    }

    private static Delegate createDelegate(SSLContext jdkContext, boolean clientMode) {
        return new Delegate(
                jdkContext,
                new JdkSslContext(
                        jdkContext,
                        clientMode,
                        Http2SecurityUtil.CIPHERS,
                        SupportedCipherSuiteFilter.INSTANCE,
                        HTTP_2,
                        clientMode ? ClientAuth.NONE : ClientAuth.REQUIRE,
                        PROTOCOLS,
                        false));
    }

    private SslContext current() {
        SSLContext latest = source.get();
        Delegate cached = delegate;
        if (!cached.jdkContext().equals(latest)) {
            cached = createDelegate(latest, clientMode);
            delegate = cached;
        }
        return cached.context();
    }

    @Override
    public boolean isClient() {
        return clientMode;
    }

    @Override
    public List<String> cipherSuites() {
        return current().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // Netty requires every context to implement this method.
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return current().applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return current().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return current().newEngine(allocator, host, port);
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current().sessionContext();
    }
}

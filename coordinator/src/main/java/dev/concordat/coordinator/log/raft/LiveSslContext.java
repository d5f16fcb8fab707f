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
final class LiveSslContext extends SslContext {

    private static final String[] PROTOCOLS = {"TLSv1.3"};

    private static final ApplicationProtocolConfig HTTP_2 = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2");

    private final Supplier<SSLContext> source;
    private final boolean calls;
    private volatile Made made;

    private record Made(SSLContext from, SslContext context) {}

    private LiveSslContext(Supplier<SSLContext> source, boolean calls) {
        this.source = source;
        this.calls = calls;
        this.made = make(source.get(), calls);
    }

    /** Creates a context for outgoing connections. */
    static LiveSslContext calling(Supplier<SSLContext> source) {
        return new LiveSslContext(source, true);
    }

    /** Creates a context for incoming connections, which must present a client certificate. */
    static LiveSslContext answering(Supplier<SSLContext> source) {
        return new LiveSslContext(source, false);
    }

    private static Made make(SSLContext from, boolean calls) {
        return new Made(
                from,
                new JdkSslContext(
                        from,
                        calls,
                        Http2SecurityUtil.CIPHERS,
                        SupportedCipherSuiteFilter.INSTANCE,
                        HTTP_2,
                        calls ? ClientAuth.NONE : ClientAuth.REQUIRE,
                        PROTOCOLS,
                        false));
    }

    private SslContext current() {
        SSLContext now = source.get();
        Made known = made;
        if (!known.from().equals(now)) {
            known = make(now, calls);
            made = known;
        }
        return known.context();
    }

    @Override
    public boolean isClient() {
        return calls;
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

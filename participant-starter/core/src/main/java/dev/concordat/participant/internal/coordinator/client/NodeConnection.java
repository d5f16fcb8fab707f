package dev.concordat.participant.internal.coordinator.client;

import dev.concordat.participant.internal.support.OwnRequests;
import dev.concordat.protocol.internal.TlsSource;
import dev.concordat.protocol.internal.discovery.AddressRange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A blocking connection to a coordinator, directly or through the JVM's HTTP or SOCKS proxy. Except with SOCKS it uses a channel, so an interrupt
 * closes it and ends the wait. Deadlines are readings of {@link System#nanoTime}. Only {@link #close} is thread-safe.
 */
final class NodeConnection {

    private static final Logger LOG = LoggerFactory.getLogger(NodeConnection.class);

    private final Socket transport;
    private final Route route;
    private Socket socket;
    private boolean absoluteUris;

    /**
     * What two requests must share to use the same connection.
     *
     * @param tls null for plain HTTP, or for the JVM's default context
     */
    record Route(Endpoint node, @Nullable SSLContext tls) {}

    private NodeConnection(Route route, Socket transport) {
        this.route = route;
        this.transport = transport;
        this.socket = transport;
    }

    /** Connects, and completes the TLS handshake. */
    static NodeConnection open(
            Route route,
            NodeLookup.Resolver dns,
            @Nullable Supplier<SSLContext> tls,
            long connectDeadline,
            long deadline)
            throws IOException {
        Proxy proxy = proxyOf(route.node());
        NodeConnection connection = new NodeConnection(
                route,
                proxy.type() == Proxy.Type.SOCKS
                        ? new Socket(proxy)
                        : SocketChannel.open().socket());
        try {
            connection.connect(route.node(), proxy, dns, connectDeadline);
            if (route.node().isSecure()) {
                connection.startTls(route.node(), tls, deadline);
            }
            return connection;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private void connect(Endpoint node, Proxy proxy, NodeLookup.Resolver dns, long deadline) throws IOException {
        socket.setTcpNoDelay(true);
        socket.connect(firstAddress(node, proxy, dns), millisUntil(deadline));
        absoluteUris = proxy.type() == Proxy.Type.HTTP && !node.isSecure();
        if (proxy.type() == Proxy.Type.HTTP && node.isSecure()) {
            openTunnel(node.url().getHost() + ":" + node.port(), deadline);
        }
    }

    private static InetSocketAddress firstAddress(Endpoint node, Proxy proxy, NodeLookup.Resolver dns)
            throws IOException {
        if (proxy.type() == Proxy.Type.HTTP && proxy.address() instanceof InetSocketAddress address) {
            return new InetSocketAddress(address.getHostString(), address.getPort());
        }
        return proxy.type() == Proxy.Type.SOCKS && node.address() == null
                ? InetSocketAddress.createUnresolved(node.serverName(), node.port())
                : node.resolve(dns);
    }

    /** An HTTP proxy would resolve the name itself, so it cannot reach one particular address. */
    private static Proxy proxyOf(Endpoint node) {
        ProxySelector selector = ProxySelector.getDefault();
        List<Proxy> proxies;
        try (OwnRequests own = OwnRequests.begin()) {
            proxies = selector == null ? List.of() : selector.select(node.url());
        }
        Proxy proxy = proxies.isEmpty() ? Proxy.NO_PROXY : proxies.get(0);
        return proxy.type() == Proxy.Type.HTTP && node.address() != null ? Proxy.NO_PROXY : proxy;
    }

    private void openTunnel(String authority, long deadline) throws IOException {
        String request = "CONNECT " + authority + " HTTP/1.1\r\nHost: " + authority + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
        int status =
                new ResponseReader((into, offset, length) -> read(into, offset, length, deadline)).readTunnelStatus();
        if (status != 200) {
            throw new IOException("the proxy returned " + status);
        }
    }

    /** Verifies the certificate against the URL's host, whichever address is connected. */
    private void startTls(Endpoint node, @Nullable Supplier<SSLContext> tls, long deadline) throws IOException {
        SSLSocketFactory factory = route.tls() == null
                ? (SSLSocketFactory) SSLSocketFactory.getDefault()
                : route.tls().getSocketFactory();
        String name = node.serverName();
        SSLSocket secure = (SSLSocket) factory.createSocket(socket, name, node.port(), true);
        SSLParameters parameters = TlsSource.withOptions(tls, secure.getSSLParameters());
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        boolean isIpv6 = name.contains(":");
        if (!isIpv6 && AddressRange.literal(name) == null) {
            parameters.setServerNames(List.of(new SNIHostName(name)));
        }
        try {
            secure.setSSLParameters(parameters);
        } catch (IllegalArgumentException e) {
            throw new SSLException("this JVM does not support the options of the SSL bundle (" + e.getMessage() + ")");
        }
        secure.setSoTimeout(millisUntil(deadline));
        secure.startHandshake();
        socket = secure;
    }

    Route route() {
        return route;
    }

    /** A socket has no write timeout, so a timer closes the connection if a large request blocks until the deadline. */
    void write(NodeRequest request, long deadline) throws IOException {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        if (!request.fitsSendBuffer()) {
            var unused = written.orTimeout(millisUntil(deadline), TimeUnit.MILLISECONDS)
                    .exceptionally(timeout -> {
                        close();
                        return false;
                    });
        }
        try {
            socket.getOutputStream().write(request.encode(absoluteUris));
        } catch (IOException e) {
            throw written.isDone() ? new SocketTimeoutException("the write timed out") : e;
        } finally {
            written.complete(true);
        }
    }

    int read(byte[] into, int offset, int length, long deadline) throws IOException {
        socket.setSoTimeout(millisUntil(deadline));
        return socket.getInputStream().read(into, offset, length);
    }

    private static int millisUntil(long deadline) throws SocketTimeoutException {
        long nanos = deadline - System.nanoTime();
        if (nanos <= 0) {
            throw new SocketTimeoutException("timed out");
        }
        return (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
    }

    /** Whether the peer has closed this idle connection, or has sent something on it. Blocks for a millisecond with SOCKS. */
    boolean isStale() {
        SocketChannel channel = transport.getChannel();
        try {
            if (channel == null) {
                transport.setSoTimeout(1);
                transport.getInputStream().read();
                return true;
            }
            channel.configureBlocking(false);
            int count = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return count != 0;
        } catch (SocketTimeoutException silent) {
            return false;
        } catch (IOException e) {
            LOG.trace("An idle connection is broken, node={}", route.node(), e);
            return true;
        }
    }

    /** Closes the transport directly, because closing a TLS socket may block. */
    void close() {
        try {
            transport.close();
        } catch (IOException e) {
            LOG.debug("Could not close a connection, node={}", route.node(), e);
        }
    }
}

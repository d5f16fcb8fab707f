package dev.concordat.participant.internal.client;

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
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A blocking connection to a coordinator, directly or through the JVM's HTTP proxy. It uses a channel, so an interrupt
 * closes it and ends the wait. Deadlines are readings of {@link System#nanoTime}. Only {@link #close} is thread-safe.
 */
final class NodeConnection {

    private static final Logger LOG = LoggerFactory.getLogger(NodeConnection.class);

    private final SocketChannel channel;
    private final Route route;
    private Socket socket;
    private boolean absoluteUris;

    /**
     * What two requests must share to use the same connection.
     *
     * @param tls null for plain HTTP, or for the JVM's default context
     */
    record Route(Endpoint node, @Nullable SSLContext tls) {}

    private NodeConnection(Route route) throws IOException {
        this.route = route;
        this.channel = SocketChannel.open();
        this.socket = channel.socket();
    }

    /** Connects, and completes the TLS handshake. */
    static NodeConnection open(Route route, long connectDeadline, long deadline) throws IOException {
        NodeConnection connection = new NodeConnection(route);
        try {
            connection.connect(route.node(), connectDeadline);
            if (route.node().isSecure()) {
                connection.startTls(route.node(), deadline);
            }
            return connection;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private void connect(Endpoint node, long deadline) throws IOException {
        InetSocketAddress proxy = proxyOf(node);
        socket.setTcpNoDelay(true);
        socket.connect(proxy == null ? node.resolve() : proxy, millisUntil(deadline));
        absoluteUris = proxy != null && !node.isSecure();
        if (proxy != null && node.isSecure()) {
            openTunnel(node.url().getHost() + ":" + node.port(), deadline);
        }
    }

    private static @Nullable InetSocketAddress proxyOf(Endpoint node) {
        ProxySelector selector = ProxySelector.getDefault();
        List<Proxy> proxies = selector == null || node.address() != null ? List.of() : selector.select(node.url());
        return !proxies.isEmpty()
                        && proxies.get(0).type() == Proxy.Type.HTTP
                        && proxies.get(0).address() instanceof InetSocketAddress address
                ? new InetSocketAddress(address.getHostString(), address.getPort())
                : null;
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
    private void startTls(Endpoint node, long deadline) throws IOException {
        SSLSocketFactory factory = route.tls() == null
                ? (SSLSocketFactory) SSLSocketFactory.getDefault()
                : route.tls().getSocketFactory();
        String name = node.serverName();
        SSLSocket secure = (SSLSocket) factory.createSocket(socket, name, node.port(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        boolean isIpv6 = name.contains(":");
        if (!isIpv6 && AddressRange.literal(name) == null) {
            parameters.setServerNames(List.of(new SNIHostName(name)));
        }
        secure.setSSLParameters(parameters);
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

    /** Whether the peer has closed this idle connection, or has sent something on it. Never blocks. */
    boolean isStale() {
        try {
            channel.configureBlocking(false);
            int count = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return count != 0;
        } catch (IOException e) {
            LOG.trace("An idle connection is broken, node={}", route.node(), e);
            return true;
        }
    }

    /** Closes the channel directly, because closing a TLS socket may block. */
    void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("Could not close a connection, node={}", route.node(), e);
        }
    }
}

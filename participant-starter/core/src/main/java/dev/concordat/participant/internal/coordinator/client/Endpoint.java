package dev.concordat.participant.internal.coordinator.client;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * One coordinator node, identified by its address.
 *
 * @param url the base URL, without a trailing slash
 * @param address the one address of the URL's host to connect to; null to leave the choice to the JVM
 */
record Endpoint(URI url, @Nullable InetAddress address) {

    static Endpoint of(URI url) {
        return new Endpoint(URI.create(url.toString().replaceFirst("/$", "")), null);
    }

    boolean isSecure() {
        return "https".equals(url.getScheme());
    }

    /** Returns the URI of a request. It has the configured name at every address, because proxies route by {@code Host}. */
    URI uri(String path) {
        return URI.create(url + path);
    }

    int defaultPort() {
        return isSecure() ? 443 : 80;
    }

    int port() {
        return url.getPort() < 0 ? defaultPort() : url.getPort();
    }

    /** Returns the address to connect to, which may need a name lookup. */
    InetSocketAddress resolve(NodeLookup.Resolver dns) throws UnknownHostException {
        return new InetSocketAddress(address == null ? dns.resolve(url.getHost())[0] : address, port());
    }

    /** Returns the name or address that the certificate is checked against. */
    String serverName() {
        return url.getHost().replaceAll("^\\[|[\\].]$", "");
    }

    /** Whether a node that announces this URL is this one. */
    boolean hasUrl(String announced) {
        String base = announced.replaceFirst("/$", "");
        return base.equals(withAddress());
    }

    private String withAddress() {
        if (address == null) {
            return url.toString();
        }
        String host = address instanceof Inet6Address ? "[" + address.getHostAddress() + "]" : address.getHostAddress();
        return url.getScheme() + "://" + host + (url.getPort() < 0 ? "" : ":" + url.getPort()) + url.getRawPath();
    }

    @Override
    public String toString() {
        return address == null ? url.toString() : url + " (" + address.getHostAddress() + ")";
    }
}

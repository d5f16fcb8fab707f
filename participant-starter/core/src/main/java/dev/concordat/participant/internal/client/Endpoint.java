package dev.concordat.participant.internal.client;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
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

    /** Returns the URI of a request. */
    URI uri(String path) {
        return URI.create((isSecure() ? withAddress() : url.toString()) + path);
    }

    /**
     * Returns where to send plain HTTP requests as if to a proxy, or null. That is the only way to choose the address
     * and keep the Host header, and every HTTP/1.1 server accepts such requests.
     */
    @Nullable
    InetSocketAddress proxyAddress() {
        return address == null || isSecure()
                ? null
                : new InetSocketAddress(address, url.getPort() < 0 ? 80 : url.getPort());
    }

    /** Returns the name that the certificate is checked against if the request URI has an address instead, or null. */
    @Nullable
    String serverName() {
        return address != null && isSecure() ? url.getHost().replaceFirst("\\.$", "") : null;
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

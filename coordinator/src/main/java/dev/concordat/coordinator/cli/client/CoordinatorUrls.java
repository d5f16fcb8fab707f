package dev.concordat.coordinator.cli.client;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses and classifies the coordinator URLs of the {@code --coordinator} option. */
public final class CoordinatorUrls {

    private static final Pattern URL_PATTERN = Pattern.compile("https?://[^/?#@\\s]+/?");

    private CoordinatorUrls() {}

    /**
     * Parses a comma-separated list; a trailing comma is ignored.
     *
     * @throws ClientFailure if an entry is not a coordinator URL; the message omits any password in it
     */
    public static List<URI> parse(String list) {
        return Stream.of(list.replaceFirst("[,\\s]+$", "").split(",", -1))
                .map(url -> parseOne(url.strip()))
                .toList();
    }

    private static URI parseOne(String url) {
        if (URL_PATTERN.matcher(url).matches()) {
            try {
                URI uri = URI.create(url);
                if (uri.getHost() != null) {
                    return uri.resolve("/");
                }
            } catch (IllegalArgumentException malformed) {
                // Reported below.
            }
        }
        throw new ClientFailure(
                "--coordinator=" + url.replaceAll("//[^/]*@", "//…@") + " is not the address of a coordinator",
                "Write http://host:port or https://host:port, with nothing before the host or after the port");
    }

    /** Returns the URLs whose traffic crosses the network unencrypted. */
    public static List<URI> unencrypted(List<URI> urls) {
        return urls.stream()
                .filter(url -> url.getScheme().equals("http") && !isLoopback(url))
                .toList();
    }

    /** Whether traffic to the URL stays on this machine. */
    public static boolean isLoopback(URI url) {
        try {
            return InetAddress.getByName(url.getHost()).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}

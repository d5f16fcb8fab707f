package dev.concordat.coordinator.cli.client;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Addresses of coordinators, as the option {@code --coordinator} has them. */
public final class CoordinatorUrls {

    private static final Pattern FORM = Pattern.compile("https?://[^/?#@\\s]+/?");

    private CoordinatorUrls() {}

    /**
     * Reads lists with commas between; a trailing comma is ignored.
     *
     * @throws ClientFailure if one is not the address of a coordinator; what may be a password in it is not repeated
     */
    public static List<URI> parse(List<String> given) {
        List<URI> found = new ArrayList<>();
        for (String list : given) {
            for (String url : list.replaceFirst("[,\\s]+$", "").split(",", -1)) {
                found.add(parse(url.strip()));
            }
        }
        return found;
    }

    private static URI parse(String url) {
        if (FORM.matcher(url).matches()) {
            try {
                URI uri = URI.create(url);
                if (uri.getHost() != null) {
                    return uri.resolve("/");
                }
            } catch (IllegalArgumentException malformed) {
                // Answered below.
            }
        }
        throw new ClientFailure(
                "--coordinator=" + url.replaceAll("//[^/]*@", "//…@") + " is not the address of a coordinator",
                "Write http://host:port or https://host:port, with nothing before the host or after the port");
    }

    /** Those to which whatever is sent can be read on the way. */
    public static List<URI> inTheOpen(List<URI> urls) {
        return urls.stream()
                .filter(url -> url.getScheme().equals("http") && !isLoopback(url))
                .toList();
    }

    /** Whether nothing that is sent there leaves this machine. */
    public static boolean isLoopback(URI url) {
        try {
            return InetAddress.getByName(url.getHost()).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}

package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.request.Identifiers;
import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates node names and addresses. Invalid text causes an {@link IllegalArgumentException} that explains the error.
 */
public final class NodeValidation {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");
    private static final Pattern ADDRESS = Pattern.compile(
            "(?:[A-Za-z0-9](?:[A-Za-z0-9.-]{0,251}[A-Za-z0-9])?|\\[[0-9A-Fa-f:]{2,39}]):([1-9][0-9]{0,4})");
    private static final int MAX_PORT = 65_535;

    private NodeValidation() {}

    /**
     * Validates a node name from a request path.
     *
     * @throws ProblemException if it is not a valid name
     */
    public static String nameFromPath(String node) {
        return Identifiers.parse("the node in the path", node, NodeValidation::name);
    }

    static String name(String text) {
        if (!NAME.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "a node is 1 to 63 letters, digits, hyphens and underscores, the first one a letter or a digit");
        }
        return text;
    }

    static String raftAddress(String text) {
        Matcher matcher = ADDRESS.matcher(text);
        if (!matcher.matches() || Integer.parseInt(matcher.group(1)) > MAX_PORT) {
            throw new IllegalArgumentException("it must be host:port, for example 10.0.0.4:8801");
        }
        return text;
    }

    static String url(String text) {
        URI url = URI.create(text);
        boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
        if (!isHttp || url.getHost() == null || url.getUserInfo() != null || url.getFragment() != null) {
            throw new IllegalArgumentException("it must be http[s]://host[:port], as clients reach the node");
        }
        return text;
    }
}

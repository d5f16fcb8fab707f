package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds nodes that accept requests without a token or receive tokens unencrypted, as far as this machine can detect it.
 */
final class Exposure {

    private Exposure() {}

    static List<Finding> of(List<NodeReading> nodes) {
        List<Finding> found = new ArrayList<>();
        List<String> openHere = new ArrayList<>();
        for (NodeReading node : nodes) {
            String url = node.url();
            if (url == null || !node.answers()) {
                continue;
            }
            boolean isLoopback = CoordinatorUrls.isLoopback(URI.create(url));
            if (node.isOpen() && !isLoopback) {
                found.add(Finding.violation(
                        node.node(),
                        "It accepts requests at " + url
                                + " without a token: any client that can reach it can commit and abort.",
                        Next.of("Set concordat.security, or block network access to it.")));
            } else if (node.isOpen()) {
                openHere.add(node.node());
            } else if (!isLoopback && url.startsWith("http:")) {
                found.add(Finding.warning(
                        node.node(),
                        "Tokens travel to " + url + " unencrypted.",
                        Next.of("Send them over trusted networks only, or put a TLS proxy in front of the node.")));
            }
        }
        if (!openHere.isEmpty()) {
            found.add(Finding.note(
                    String.join(", ", openHere),
                    "No token is needed on this machine: every user of it is an operator.",
                    Next.of("Set concordat.security if that is not intended.")));
        }
        return found;
    }
}

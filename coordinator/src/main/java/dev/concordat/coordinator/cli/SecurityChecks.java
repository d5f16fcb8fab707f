package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.CoordinatorUrls;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds nodes that accept requests without a token or receive tokens unencrypted, as far as this machine can detect it.
 */
final class SecurityChecks {

    private SecurityChecks() {}

    static List<ClusterFinding> check(List<NodeReading> nodes) {
        List<ClusterFinding> findings = new ArrayList<>();
        List<String> openOnLoopback = new ArrayList<>();
        for (NodeReading node : nodes) {
            String url = node.url();
            if (url == null || !node.responded()) {
                continue;
            }
            boolean isLoopback = CoordinatorUrls.isLoopback(URI.create(url));
            if (node.isOpen() && !isLoopback) {
                findings.add(ClusterFinding.violation(
                        node.node(),
                        "It accepts requests at " + url
                                + " without a token: any client that can reach it can commit and abort.",
                        NextStep.of("Set concordat.security, or block network access to it.")));
            } else if (node.isOpen()) {
                openOnLoopback.add(node.node());
            } else if (!isLoopback && url.startsWith("http:")) {
                findings.add(ClusterFinding.warning(
                        node.node(),
                        "Tokens travel to " + url + " unencrypted.",
                        NextStep.of("Send them over trusted networks only, or put a TLS proxy in front of the node.")));
            }
        }
        if (!openOnLoopback.isEmpty()) {
            findings.add(ClusterFinding.note(
                    String.join(", ", openOnLoopback),
                    "No token is needed on this machine: every user of it is an operator.",
                    NextStep.of("Set concordat.security if that is not intended.")));
        }
        return findings;
    }
}

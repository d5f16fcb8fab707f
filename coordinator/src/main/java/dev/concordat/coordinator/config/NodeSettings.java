package dev.concordat.coordinator.config;

import dev.concordat.coordinator.log.raft.RaftOptions;
import dev.concordat.coordinator.security.AccessRules;
import dev.concordat.coordinator.security.AllowedUrls;
import dev.concordat.coordinator.security.RateLimit;
import dev.concordat.coordinator.transaction.Policy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's effective settings: the validated properties, with defaults applied.
 *
 * @param minFreeBytes free disk space below which new transactions are rejected
 * @param url this node's URL for clients; null to derive it from the web server's port
 * @param joining whether the node is to be added to a running cluster
 * @param participantToken the secret token sent to participants
 */
record NodeSettings(
        String node,
        String cluster,
        Path dataDir,
        long minFreeBytes,
        @Nullable String url,
        List<RaftOptions.Member> members,
        Duration electionTimeout,
        boolean joining,
        Policy policy,
        Duration maxSagaLifetime,
        Duration maxLockTtl,
        Duration awaitLimit,
        AllowedUrls allowedUrls,
        AccessRules accessRules,
        RateLimit rateLimit,
        @Nullable Supplier<String> participantToken) {

    NodeSettings {
        members = List.copyOf(members);
    }

    /** Returns the settings of a node that has this address and another id, and is no initial member. */
    NodeSettings joiningAs(String id) {
        List<RaftOptions.Member> self = members.stream()
                .filter(member -> member.node().equals(node))
                .map(member -> new RaftOptions.Member(id, member.host(), member.port()))
                .toList();
        return new NodeSettings(
                id,
                cluster,
                dataDir,
                minFreeBytes,
                url,
                self,
                electionTimeout,
                true,
                policy,
                maxSagaLifetime,
                maxLockTtl,
                awaitLimit,
                allowedUrls,
                accessRules,
                rateLimit,
                participantToken);
    }
}

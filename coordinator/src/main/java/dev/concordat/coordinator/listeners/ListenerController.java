package dev.concordat.coordinator.listeners;

import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.SharedRelay;
import dev.concordat.coordinator.log.TypedRelay;
import dev.concordat.coordinator.runtime.AppliedFeed;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.ClusterNode;
import dev.concordat.protocol.internal.BuildVersion;
import dev.concordat.protocol.internal.ListenerReport;
import dev.concordat.protocol.internal.ListenerReport.ListenerProgress;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.time.Duration;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;

/** Lets an initiator wait for the after-commit listeners of its callees, without delaying phase two or the release of locks. */
@RestController
@Tag(name = "Transactions")
final class ListenerController {

    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(2);
    private static final ListenerProgress NOTHING_TO_AWAIT = new ListenerProgress(true);

    private final ReplicatedLog log;
    private final AppliedFeed feed;
    private final TypedRelay<ListenerReport, ListenerProgress> leader;

    ListenerController(SharedRelay shared, AppliedFeed feed, ReplicatedLog log) {
        this.log = log;
        this.feed = feed;
        this.leader = new TypedRelay<>(
                shared.of(SharedRelay.Topic.LISTENERS),
                new TypedRelay.Format<>(new JsonMapper(), ListenerReport.class, ListenerProgress.class, RELAY_TIMEOUT),
                feed::isLeader,
                new FinishedListeners()::receive);
    }

    @PostMapping(ListenerReport.PATH)
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    @Operation(
            operationId = "reportListeners",
            summary = "Report or query whether after-commit listeners have run",
            description =
                    "A called service reports its finished calls, and the initiator queries them for up to a second."
                            + " No decision depends on it.")
    @ApiResponse(responseCode = "200", description = "complete is true if there is nothing to wait for, or no leader")
    ListenerProgress report(@RequestBody ListenerReport report) {
        return !feed.isLeader() && hasLeaderOfAnotherVersion()
                ? NOTHING_TO_AWAIT
                : leader.send(report).orElse(NOTHING_TO_AWAIT);
    }

    /** A leader that lacks the topic would fail the relay's connection, and with it the polls of all participants. */
    private boolean hasLeaderOfAnotherVersion() {
        String name = log.status().leader();
        ClusterNode node = name == null ? null : log.applied().nodes().nodes().get(name);
        return node != null && !node.build().equals(BuildVersion.current());
    }
}

package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.DatabaseSnapshot;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import dev.concordat.protocol.internal.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;

/** A polling instance whose database is the set of its committed transactions. A snapshot's handle is the size of that set. */
final class CountingParticipant implements AutoCloseable {

    final Set<String> committed = ConcurrentHashMap.newKeySet();
    final Set<String> openSnapshots = ConcurrentHashMap.newKeySet();
    private final RunningNode node;
    private final String name;
    private final String consent;
    private final List<String> clusters;
    private final FutureTask<Boolean> polling = new FutureTask<>(this::poll, true);
    private volatile boolean closed;

    CountingParticipant(RunningNode node, String name, boolean consents, String... clusters) {
        this.node = node;
        this.name = name;
        this.consent = consents ? CutOrder.CONSENT : "?0";
        this.clusters = List.of(clusters);
        assertThat(node.put("/v1/participants/" + name + "/instances/i", "{\"channel\":\"i\",\"ttl\":\"PT5M\"}")
                        .status())
                .isEqualTo(200);
        Thread.startVirtualThread(polling);
    }

    private void poll() {
        PollOrder order = null;
        while (!closed) {
            PollRequest request = new PollRequest(
                    name,
                    "i",
                    0,
                    Duration.ofMillis(200),
                    order == null ? null : order.id(),
                    order == null ? null : execute(order));
            RunningNode.Response response = node.send(
                    "POST",
                    PollRequest.PATH,
                    Json.wire().write(request),
                    "Content-Type",
                    "application/json",
                    CutOrder.CONSENT_HEADER,
                    consent);
            order = Json.wire()
                    .read(response.response().body(), PollResponse.class)
                    .order();
        }
    }

    private List<BranchResult> execute(PollOrder order) {
        CutOrder cut = order.cut();
        if (cut != null && order.action().equals(CutOrder.RELEASE)) {
            openSnapshots.remove(cut.id());
        } else if (cut != null) {
            openSnapshots.add(cut.id());
            DatabaseSnapshot snapshot =
                    new DatabaseSnapshot(name, "d1", String.valueOf(committed.size()), "accounts", "03-1B-1", null);
            RunningNode.Response receipt = node.post(
                    CutResult.PATH,
                    Json.wire().write(new CutResult(cut.id(), name, List.of(snapshot), clusters, null)));
            if (!receipt.json().path("needed").asBoolean(false)) {
                openSnapshots.remove(cut.id());
            }
        }
        order.branches().forEach(branch -> committed.add(branch.transaction()));
        return order.branches().stream()
                .map(branch -> new BranchResult(branch.transaction(), branch.branch(), "done", null))
                .toList();
    }

    @Override
    public void close() {
        closed = true;
        assertThat(polling).succeedsWithin(Duration.ofMinutes(1));
    }
}

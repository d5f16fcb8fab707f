package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.ClusterClient;
import dev.concordat.coordinator.cli.client.CoordinatorResponse;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.GateRequest;
import dev.concordat.protocol.GateView;
import dev.concordat.protocol.internal.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Takes a cut at the first cluster, while the gates of the others are closed. */
record CutClient(ClusterClient first, List<ClusterClient> others) {

    /** A gate can time out, most likely while this process still loads its classes. */
    private static final int ATTEMPTS = 5;

    private record ClosedGate(ClusterClient cluster, String path, GateView view) {

        /** Returns whether the gate was valid. Without a response it opens at its timeout. */
        boolean open() {
            try {
                return !cluster.delete(path + "?token=" + view.token()).isProblem();
            } catch (ClientFailure unreachable) {
                return false;
            }
        }
    }

    CutView take(List<String> participants, Duration timeout, @Nullable String restorePoint) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            List<ClosedGate> gates = new ArrayList<>();
            boolean valid = true;
            CutView cut;
            try {
                others.forEach(cluster -> gates.add(close(cluster, participants)));
                CutRequest request = new CutRequest(
                        participants,
                        timeout,
                        null,
                        gates.stream().map(ClosedGate::view).toList(),
                        restorePoint);
                cut = read(first.post("v1/cuts", "cut", Json.wire().write(request)), CutView.class);
            } finally {
                for (ClosedGate gate : gates) {
                    valid &= gate.open();
                }
            }
            if (valid) {
                return cut;
            }
            release(cut);
        }
        throw new ClientFailure(
                "Another cluster's gate timed out in each of " + ATTEMPTS + " attempts",
                "Run the command closer to the coordinators, or at a lower load");
    }

    void release(CutView cut) {
        first.delete("v1/cuts/" + cut.cut()).result();
    }

    private static ClosedGate close(ClusterClient cluster, List<String> participants) {
        String path = "v1/gates/" + UUID.randomUUID();
        return new ClosedGate(
                cluster,
                path,
                read(
                        cluster.send("PUT", path, "token", Json.wire().write(new GateRequest(participants))),
                        GateView.class));
    }

    private static <T> T read(CoordinatorResponse response, Class<T> type) {
        return Json.wire().read(response.result().toString(), type);
    }
}

package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.AuditCommand;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the sample's services with a lone coordinator whose log is younger than their transactions. */
@Tag("slow")
class LostLogIT {

    @TempDir
    private Path directory;

    private final JsonClient http = new JsonClient();
    private final PollInterceptor bankBPolls = new PollInterceptor();
    /** The status of the latest response to the initiator's abort, by path. */
    private final Map<String, Integer> aborts = new ConcurrentHashMap<>();

    @Test
    void newLogServesClocksThatAreBehindAndNeverAbortsTheRestOfALostCommit() throws IOException {
        int transferPort = Ports.free();
        int bankBPort = Ports.free();
        StackPlan plan = new StackPlan(
                Path.of(System.getProperty("test.repository", "../../..")),
                Path.of("target/e2e-logs/lost-log"),
                StackPorts.free(1),
                Map.of(
                        // To the first log, every clock is behind.
                        "n1",
                        List.of("--concordat.restore.lost-until="
                                + Instant.now().plus(Duration.ofMinutes(5))),
                        "bank-b",
                        List.of(coordinatorAt(bankBPort)),
                        "transfer",
                        List.of(coordinatorAt(transferPort), "--concordat.coordinator.decision-budget=4s")));
        try (Stack stack = Stack.prepare(plan);
                ProcessReaper reaper = ProcessReaper.start(directory);
                FaultProxy ofTransfer = new FaultProxy(transferPort, coordinator(stack), this::recordAbort);
                FaultProxy _ = new FaultProxy(bankBPort, coordinator(stack), bankBPolls)) {
            stack.startCoordinators();
            stack.startServices();
            assertCommitsAndAborts(stack);

            String transaction = killCoordinatorAfterHalfACommit(stack, ofTransfer);
            StackPlan empty = new StackPlan(plan.repository(), plan.logs(), plan.ports());
            JavaProcess replacement = new JavaProcess(
                    new Commands(empty, directory).coordinator(0), plan.logs().resolve("new.log"), reaper);
            replacement.start();

            String abort = "/v1/transactions/" + transaction + "/abort";
            await().atMost(Sample.LIMIT).until(() -> aborts.getOrDefault(abort, 500) < 500);
            assertThat(aborts).containsEntry(abort, 410);
            assertLostCommitsTheRest(stack, transaction);
            replacement.kill();
        }
    }

    private void assertCommitsAndAborts(Stack stack) {
        await().atMost(Sample.LIMIT).until(() -> transfer(stack, "bank-b/1").status() == 201);
        aborts.clear();

        assertThat(transfer(stack, "bank-b/987654").status()).isBetween(400, 499);

        assertThat(aborts.values()).containsOnly(200);
        await().atMost(Sample.LIMIT).until(() -> stack.ledgers().prepared().isEmpty());
    }

    /** Returns the transaction, which bank-a has committed and whose initiator has no response. */
    private String killCoordinatorAfterHalfACommit(Stack stack, FaultProxy ofTransfer) {
        long balance = stack.ledgers().balance(0, 1);
        Trap response = ofTransfer.catchResponse("/commit");
        Trap order = bankBPolls.catchOrders("commit");
        CompletableFuture<JsonClient.Response> result = CompletableFuture.supplyAsync(
                () -> transfer(stack, "bank-b/1"), task -> Thread.ofVirtual().start(task));

        String transaction = response.awaitCaught().split("/", -1)[3];
        await().atMost(Sample.LIMIT).until(() -> stack.ledgers().balance(0, 1) < balance);
        stack.coordinators().getFirst().kill();
        response.disconnect();
        order.disconnect();

        assertThat(result.join().slug()).isEqualTo("outcome-unknown");
        return transaction;
    }

    private static void assertLostCommitsTheRest(Stack stack, String transaction) {
        var lost = AuditCommand.of(stack).lost("concordat");

        assertThat(lost.code()).as(lost.out() + lost.err()).isEqualTo(4);
        assertThat(lost.out())
                .contains(transaction + " was COMMITTED", " of bank-b, prepared", "COMMIT PREPARED '")
                .doesNotContain("ROLLBACK");
    }

    private FaultProxy.Reply recordAbort(String path, String body, FaultProxy.Forwarding forwarding)
            throws IOException, InterruptedException {
        FaultProxy.Reply reply = forwarding.send();
        if (path.endsWith("/abort")) {
            aborts.put(path, reply.status());
        }
        return reply;
    }

    private JsonClient.Response transfer(Stack stack, String to) {
        return http.post(
                stack.transfer().url().resolve("/transfers"),
                "{\"from\":\"bank-a/1\",\"to\":\"%s\",\"amount\":\"1.00\"}".formatted(to),
                Map.of("Idempotency-Key", UUID.randomUUID().toString()));
    }

    private static URI coordinator(Stack stack) {
        return stack.coordinators().getFirst().url();
    }

    private static String coordinatorAt(int port) {
        return "--concordat.coordinator.urls=http://127.0.0.1:" + port;
    }
}

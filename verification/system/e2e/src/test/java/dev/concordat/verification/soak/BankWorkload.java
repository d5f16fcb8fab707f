package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.sample.driver.EffectAudit;
import dev.concordat.sample.driver.Findings;
import dev.concordat.sample.driver.Load;
import dev.concordat.sample.driver.TransferClient;
import dev.concordat.sample.driver.TransferReply;
import dev.concordat.verification.stack.Stack;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Consistent reads and transfers. Each transfer has a key, a transaction lock, a TCC branch and an outbox message. */
final class BankWorkload implements Workload {

    /** Rebuilds each request's body, which identifies a transfer whose response named no transaction. */
    private static final String STORED = """
            select format('{"from":"%s","to":"%s","amount":"%s"}', debited, credited, round(amount_cents / 100.0, 2)), 'transfer'
            from transfer
            """;

    private final Deployment deployment;
    private final Stack stack;
    private final Responses responses = new Responses();
    private final Set<String> bodies = ConcurrentHashMap.newKeySet();
    private final TransferClient client;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<JsonNode> wrongTotals = new CopyOnWriteArrayList<>();

    BankWorkload(Deployment deployment) {
        this.deployment = deployment;
        this.stack = deployment.stack();
        this.client = new TransferClient(stack.transfer().url());
    }

    @Override
    public Map<String, Scheduler.Task> operations() {
        return Map.of(
                "transfer",
                () -> transfer(false),
                "repeated transfer",
                () -> transfer(true),
                "consistent read",
                this::readTotal);
    }

    private void transfer(boolean repeat) {
        String body = Stream.generate(() -> Load.body(ThreadLocalRandom.current()))
                .filter(bodies::add)
                .findFirst()
                .orElseThrow();
        String key = UUID.randomUUID().toString();
        responses.record(body, Responses.Outcome.UNKNOWN);
        long start = System.nanoTime();
        TransferReply first = send(body, key);
        if (repeat) {
            TransferReply second = send(body, key);
            if (!second.equals(first)
                    && System.nanoTime() - start > TimeUnit.SECONDS.toNanos(Settings.RETENTION_SECONDS)) {
                // The key may have expired, and the repeat is then a transfer of its own.
                responses.exclude(body);
            }
            assertThat(second).isEqualTo(first);
        }
        assertThat(first).isInstanceOf(TransferReply.Acknowledged.class);
    }

    private TransferReply send(String body, String key) {
        TransferReply reply = client.send(body, key);
        if (reply instanceof TransferReply.Acknowledged committed) {
            acknowledged.add(committed.transaction());
            responses.record(body, Responses.Outcome.ACKNOWLEDGED);
        } else if (!(reply instanceof TransferReply.Unsettled)) {
            responses.record(body, Responses.Outcome.ABORTED);
        }
        return reply;
    }

    private void readTotal() throws IOException, InterruptedException {
        JsonNode total = Requests.getJson(stack.transfer().url() + "/total");
        if (!total.required("conserved").asBoolean()) {
            wrongTotals.add(total);
        }
    }

    @Override
    public void audit() {
        Findings findings = stack.ledgers().audit();
        assertThat(findings.violations()).isEmpty();
        assertThat(acknowledged.stream().filter(id -> !findings.recorded().contains(id)))
                .as("lost transfers")
                .isEmpty();
        assertThat(responses.violations(Effect.query(deployment, "transfer", STORED), List.of("transfer")))
                .as("transfers")
                .isEmpty();
        assertThat(EffectAudit.of(stack.transfer().url()))
                .isEqualTo(EffectAudit.expectedAfter(findings.recorded().size()));
        assertThat(wrongTotals).as("inconsistent reads").isEmpty();
    }
}

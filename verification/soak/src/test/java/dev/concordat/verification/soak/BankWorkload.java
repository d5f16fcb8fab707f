package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.stack.EffectAudit;
import dev.concordat.verification.stack.Findings;
import dev.concordat.verification.stack.Load;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.TransferClient;
import dev.concordat.verification.stack.TransferReply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Consistent reads and transfers. Each transfer has a key, a transaction lock, a TCC branch and an outbox message. */
final class BankWorkload implements Workload {

    private final Stack stack;
    private final TransferClient client;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<JsonNode> wrongTotals = new CopyOnWriteArrayList<>();

    BankWorkload(Stack stack) {
        this.stack = stack;
        this.client = new TransferClient(Http.CLIENT, stack.transfer().url().resolve("/transfers"));
    }

    @Override
    public Map<String, Scheduler.Task> operations() {
        return Map.of(
                "transfer",
                () -> transfer(1),
                "repeated transfer",
                () -> transfer(2),
                "consistent read",
                this::readTotal);
    }

    private void transfer(int attempts) {
        String body = Load.body(ThreadLocalRandom.current());
        String key = UUID.randomUUID().toString();
        List<TransferReply> replies = Stream.generate(() -> client.send(body, key))
                .limit(attempts)
                .distinct()
                .toList();
        for (TransferReply reply : replies) {
            if (reply instanceof TransferReply.Acknowledged committed) {
                acknowledged.add(committed.transaction());
            }
        }
        assertThat(replies).singleElement().isInstanceOf(TransferReply.Acknowledged.class);
    }

    private void readTotal() throws IOException, InterruptedException {
        JsonNode total = Http.getJson(stack.transfer().url() + "/total");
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
        assertThat(EffectAudit.of(stack))
                .isEqualTo(EffectAudit.expectedAfter(findings.recorded().size()));
        assertThat(wrongTotals).as("inconsistent reads").isEmpty();
    }
}

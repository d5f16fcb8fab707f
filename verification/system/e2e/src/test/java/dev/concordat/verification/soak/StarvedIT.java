package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.sample.driver.Findings;
import dev.concordat.sample.driver.Load;
import dev.concordat.sample.driver.TransferClient;
import dev.concordat.sample.driver.TransferReply;
import dev.concordat.verification.stack.AuditCommand;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the sample with three coordinators under load, on a machine whose CPUs are so busy that elections repeat. It runs
 * only if its tag or name is selected, and needs the machine to itself.
 *
 * <pre>
 * mvn -Dskip.unit.tests -Dit.test=StarvedIT -pl verification/system/e2e -am verify -Dstarved.minutes=20
 * </pre>
 *
 * <p>After each period without an election it starts more busy processes, and after each period with elections but
 * without a commit it ends some. Logs are written to {@code verification/system/e2e/target/starved-*}.
 */
@Tag("campaign")
class StarvedIT {

    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("starved.minutes", 20));
    private static final Duration PERIOD = Duration.ofSeconds(15);
    private static final int FIRST_PROCESSES_PER_CORE = 40;
    private static final int STEP_PER_CORE = 8;
    private static final int CLIENTS = 16;

    private final Http http = new Http(PERIOD);
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private long term;
    private int commits;
    private int periodsWithElections;

    @Test
    void noNodeHaltsAndTheAuditIsClean() throws Exception {
        Path repository = Path.of(System.getProperty("test.repository"));
        Path logs = Files.createDirectories(repository.resolve(
                "verification/system/e2e/target/starved-" + Instant.now().getEpochSecond()));
        try (Stack stack = Stack.prepare(new StackPlan(repository, logs, StackPorts.free(3)))) {
            stack.startCoordinators();
            stack.startServices();

            runStarved(stack);

            assertThat(stack.coordinators())
                    .allSatisfy(node -> assertThat(node.exitCode())
                            .as("exit code; see %s", node.log())
                            .isEmpty());
            assertThat(periodsWithElections).as("periods with elections").isGreaterThan((int) DURATION.toMinutes() / 2);
            assertThat(commits).as("commits while starved").isPositive();
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(2))
                    .untilAsserted(() -> audit(stack));
        }
    }

    private void runStarved(Stack stack) throws IOException, InterruptedException {
        term = readTerm(stack);
        TransferClient client = new TransferClient(stack.transfer().url());
        try (ScheduledExecutorService clients = Executors.newScheduledThreadPool(CLIENTS);
                BusyProcesses busy = new BusyProcesses()) {
            busy.changePerCore(FIRST_PROCESSES_PER_CORE);
            for (int i = 0; i < CLIENTS; i++) {
                var unused = clients.scheduleWithFixedDelay(() -> transfer(client), 0, 1, TimeUnit.SECONDS);
            }
            Instant end = Instant.now().plus(DURATION);
            await().pollInterval(PERIOD).atMost(DURATION.plusMinutes(5)).until(() -> {
                adjust(stack, busy);
                return Instant.now().isAfter(end)
                        || !stack.coordinators().stream().allMatch(JavaProcess::isAlive);
            });
        }
    }

    private void transfer(TransferClient client) {
        String body = Load.body(ThreadLocalRandom.current());
        if (client.send(body, UUID.randomUUID().toString()) instanceof TransferReply.Acknowledged reply) {
            acknowledged.add(reply.transaction());
        }
    }

    private void adjust(Stack stack, BusyProcesses busy) throws IOException, InterruptedException {
        long newTerm = readTerm(stack);
        int newCommits = acknowledged.size();
        System.out.printf("%s busy=%d term=%d commits=%d%n", Instant.now(), busy.count(), newTerm, newCommits);
        if (newTerm == term) {
            busy.changePerCore(STEP_PER_CORE);
        } else {
            periodsWithElections++;
            busy.changePerCore(newCommits == commits ? -STEP_PER_CORE : 0);
        }
        term = newTerm;
        commits = newCommits;
    }

    /** Returns the last known term if no node responds. */
    private long readTerm(Stack stack) throws InterruptedException {
        for (JavaProcess node : stack.coordinators()) {
            try {
                String view = http.get(node.url().resolve("/v1/cluster")).body();
                return Math.max(
                        term, JsonMapper.shared().readTree(view).path("term").asLong(term));
            } catch (IOException e) {
                System.out.println(node.name() + " did not report its term: " + e);
            }
        }
        return term;
    }

    private void audit(Stack stack) {
        Findings findings = stack.ledgers().audit();
        assertThat(findings.violations()).isEmpty();
        assertThat(findings.recorded()).containsAll(acknowledged);
        AuditCommand.Result audit =
                AuditCommand.of(stack).run(stack.bankDatabase(0).user());
        assertThat(audit.code()).as("audit: %s%s", audit.out(), audit.err()).isZero();
    }
}

package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.sample.driver.BankLedgers;
import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.stack.Commands;
import dev.concordat.verification.stack.Leftovers;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The running sample application, with one proxy in front of bank-b and two in front of each coordinator: for the
 * transfer service and for bank-b.
 */
final class Sample implements AutoCloseable {

    /** Long enough for an election and a restart on a busy machine. */
    static final Duration LIMIT = Duration.ofSeconds(60);

    /** The default cluster id of coordinators and participants. */
    static final String CLUSTER = "concordat";

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(6);

    private final JsonClient http = new JsonClient();
    private final Set<String> withoutRecord = new TreeSet<>();
    private final Stack stack;
    private final FaultProxy bankB;
    private final List<FaultProxy> coordinators = new ArrayList<>();
    private final List<FaultProxy> coordinatorsOfBankB = new ArrayList<>();
    private final PollInterceptor bankBPolls = new PollInterceptor();

    private Sample(Stack stack, int bankBProxyPort, List<Integer> coordinatorProxyPorts, List<Integer> pollProxyPorts)
            throws IOException {
        this.stack = stack;
        this.bankB = new FaultProxy(bankBProxyPort, stack.bankB().url());
        for (int i = 0; i < coordinatorProxyPorts.size(); i++) {
            URI coordinator = stack.coordinators().get(i).url();
            coordinators.add(new FaultProxy(coordinatorProxyPorts.get(i), coordinator));
            coordinatorsOfBankB.add(new FaultProxy(pollProxyPorts.get(i), coordinator, bankBPolls));
        }
    }

    static Sample start() {
        int bankB = Ports.free();
        List<Integer> coordinators = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Integer> polls = List.of(Ports.free(), Ports.free(), Ports.free());
        Map<String, List<String>> extra = Map.of(
                "bank-a",
                List.of(Commands.ACCEPT_UNSIGNED),
                "bank-b",
                List.of(coordinatorUrls(polls), Commands.ACCEPT_UNSIGNED),
                "transfer",
                List.of(
                        coordinatorUrls(coordinators),
                        // Tests count requests and hold them for longer than the default hedging delay.
                        "--concordat.coordinator.hedge-after=1m",
                        "--transfer.banks.bank-b=http://127.0.0.1:" + bankB,
                        "--transfer.timeout=" + TRANSFER_TIMEOUT));
        Path repository = Path.of(System.getProperty("test.repository", "../../.."));
        StackPlan plan = new StackPlan(repository, Path.of("target/e2e-logs"), StackPorts.free(3), extra);
        Stack stack = Stack.prepare(plan);
        try {
            Sample sample = new Sample(stack, bankB, coordinators, polls);
            stack.startCoordinators();
            stack.startServices();
            sample.warmUp();
            return sample;
        } catch (IOException e) {
            stack.close();
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            stack.close();
            throw e;
        }
    }

    private static String coordinatorUrls(List<Integer> ports) {
        return ports.stream()
                .map(port -> "http://127.0.0.1:" + port)
                .collect(Collectors.joining(",", "--concordat.coordinator.urls=", ""));
    }

    /** The first transfer loads classes in six processes, which can take longer than its timeout on a busy machine. */
    private void warmUp() {
        await().atMost(LIMIT)
                .until(() -> transfer("bank-a/99", "bank-b/99", "1.00", "warm-up " + System.nanoTime())
                                .status()
                        == 201);
        assertSettled();
    }

    Stack stack() {
        return stack;
    }

    JsonClient http() {
        return http;
    }

    BankLedgers ledgers() {
        return stack.ledgers();
    }

    /** Returns the proxy through which the transfer service reaches bank-b. */
    FaultProxy bankB() {
        return bankB;
    }

    PollInterceptor bankBPolls() {
        return bankBPolls;
    }

    /** Sets the same trap in front of every coordinator, to catch the transfer service's first commit request. */
    AnyTrap catchCommit(Trap.Point point) {
        return new AnyTrap(coordinators.stream()
                .map(proxy ->
                        point == Trap.Point.REQUEST ? proxy.catchRequest("/commit") : proxy.catchResponse("/commit"))
                .toList());
    }

    /** Returns the transfer service's requests to any coordinator about this transaction, with shortened paths. */
    List<String> requestsToCoordinators(String transaction) {
        return coordinators.stream()
                .flatMap(proxy -> proxy.seen().stream())
                .filter(request -> request.contains(transaction))
                .map(request -> request.replace("/v1/transactions/" + transaction, ""))
                .toList();
    }

    /** Requests a transfer and returns the transfer service's response. */
    JsonClient.Response transfer(String from, String to, String amount, String key) {
        String body = "{\"from\":\"%s\",\"to\":\"%s\",\"amount\":\"%s\"}".formatted(from, to, amount);
        return http.post(stack.transfer().url().resolve("/transfers"), body, Map.of("Idempotency-Key", key));
    }

    CompletableFuture<JsonClient.Response> transferAsync(String from, String to, String amount, String key) {
        return CompletableFuture.supplyAsync(
                () -> transfer(from, to, amount, key),
                task -> Thread.ofVirtual().start(task));
    }

    /** Retries with the same idempotency key until the response is final. */
    JsonClient.Response transferUntilFinal(String from, String to, String amount, String key) {
        return await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(250))
                .until(
                        () -> transfer(from, to, amount, key),
                        response -> response.status() != 0
                                && response.status() != 503
                                && !response.slug().equals("request-in-progress"));
    }

    JavaProcess leader() {
        Cluster cluster = new Cluster(stack.coordinators());
        return await().atMost(LIMIT).until(cluster::leader, Optional::isPresent).orElseThrow();
    }

    URI coordinator(int index, String path) {
        return stack.coordinators().get(index).url().resolve(path);
    }

    /** Marks a transaction that a test created directly, so that the transfer service has no record of it. */
    void expectNoRecord(String transaction) {
        withoutRecord.add(transaction);
    }

    /** Restarts dead processes and waits until they are ready. */
    void restartKilled() {
        bankB.clear();
        bankBPolls.clear();
        coordinators.forEach(FaultProxy::clear);
        List<JavaProcess> dead =
                stack.processes().stream().filter(process -> !process.isAlive()).toList();
        dead.forEach(JavaProcess::start);
        dead.forEach(JavaProcess::awaitReady);
    }

    /**
     * Waits until no branch is prepared, open or queued, and asserts that money is conserved and that no transaction is
     * partially applied. A call that has timed out at its caller can still hold a connection that the next test needs.
     */
    void assertSettled() {
        Leftovers leftovers = new Leftovers(
                List.of(stack.postgres().admin()),
                List.of(
                        stack.bankA().url(),
                        stack.bankB().url(),
                        stack.transfer().url()));
        await().atMost(LIMIT).untilAsserted(() -> assertThat(leftovers.find()).isEmpty());
        assertThat(ledgers().audit().without(withoutRecord).violations()).isEmpty();
    }

    /** Asserts that every coordinator eventually reports this status for the transaction. */
    void assertOutcome(String transaction, String status) {
        for (int i = 0; i < coordinators.size(); i++) {
            URI view = coordinator(i, "/v1/transactions/" + transaction);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(
                                    http.get(view).json().path("status").asString(""))
                            .isEqualTo(status));
        }
    }

    @Override
    public void close() {
        bankB.close();
        bankBPolls.clear();
        coordinatorsOfBankB.forEach(FaultProxy::close);
        coordinators.forEach(FaultProxy::close);
        stack.close();
    }
}

package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.oracle.Availability;
import dev.concordat.verification.chaos.oracle.CoordinatorClient;
import dev.concordat.verification.chaos.oracle.DirectLoad;
import dev.concordat.verification.chaos.oracle.History;
import dev.concordat.verification.chaos.oracle.HistoryFiles;
import dev.concordat.verification.chaos.oracle.QuiescentAudit;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.chaos.oracle.StubParticipant;
import dev.concordat.verification.chaos.oracle.TransferLoad;
import dev.concordat.verification.chaos.process.Node;
import dev.concordat.verification.chaos.process.Sites;
import dev.concordat.verification.chaos.process.Supervisor;
import dev.concordat.verification.chaos.process.TestBed;
import dev.concordat.verification.chaos.schedule.Round;
import dev.concordat.verification.chaos.schedule.Step;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Executes a chaos run. Each round applies load, injects faults, heals them and verifies the result. */
final class ChaosRun {

    /** Long enough for a machine on which all JVMs start concurrently. */
    private static final Duration READY_LIMIT = Duration.ofMinutes(5);

    private final Settings settings;
    private final TestBed testBed;
    private final History history;
    private final ProgressLog progressLog;
    private final StubParticipant stub;
    private final CoordinatorClient coordinators;
    private final Availability transferAvailability = new Availability();
    private final Availability decisionAvailability = new Availability();
    private final TransferLoad transfers;
    private final DirectLoad direct;
    private final TotalReaders readers;
    private final QuiescentAudit audit;
    private final FaultInjector faultInjector;
    private final SilentAborts silentAborts;

    ChaosRun(Settings settings, TestBed testBed, History history) {
        this.settings = settings;
        this.testBed = testBed;
        this.history = history;
        this.progressLog = new ProgressLog(System.out, history);
        this.stub = new StubParticipant(testBed.network().hostMachine().address());
        this.coordinators = new CoordinatorClient(addresses(), Sites.TOKEN, history);
        this.transfers = new TransferLoad(url("transfer", Sites.TRANSFER_PORT), history, transferAvailability);
        this.readers = new TotalReaders(url("transfer", Sites.TRANSFER_PORT), settings.reads());
        this.direct = new DirectLoad(coordinators, stub, decisionAvailability);
        this.audit = new QuiescentAudit(
                coordinators, history, direct, stub, transfers, testBed.ledgers(), testBed.leftovers());
        this.faultInjector = new FaultInjector(testBed, new RoleResolver(testBed, coordinators), progressLog);
        this.silentAborts = new SilentAborts(testBed.logs());
    }

    /** Starts the processes, runs the rounds and returns the verified result. */
    Summary run() {
        Summary summary = new Summary(settings);
        long begin = System.nanoTime();
        Supervisor supervisor = new Supervisor(testBed.nodes(), progressLog::log);
        try {
            awaitReady();
            // Otherwise the first faults would hit services that are still loading classes.
            if (!transfers.commitAtEachBank(READY_LIMIT)) {
                throw new IllegalStateException("transfers fail even without faults");
            }
            List<Round> rounds = settings.schedule().rounds();
            for (int i = 0; i < rounds.size() && summary.isClean(); i++) {
                progressLog.log("round %d of %d".formatted(i + 1, rounds.size()));
                summary.recordRound(runRound(rounds.get(i), i, i == rounds.size() - 1));
                summary.recordFaults(rounds.get(i));
                progressLog.log(summary.isClean() ? "clean; " + metrics() : "VIOLATIONS " + summary.violations());
            }
        } catch (IllegalStateException e) {
            progressLog.log("aborted: " + e.getMessage());
            summary.recordRound(List.of("the run was stopped: " + e));
        } finally {
            supervisor.stop();
            stub.close();
        }
        summary.recordMetrics(Duration.ofNanos(System.nanoTime() - begin), metrics());
        return summary;
    }

    /** Writes the clients' requests and responses for external checkers. */
    void writeHistories(Path directory) throws IOException {
        HistoryFiles.writeApi(directory, history);
        HistoryFiles.writeBank(directory, transfers.transfers(), audit.reads());
    }

    private List<String> runRound(Round round, int number, boolean last) {
        long seed = settings.schedule().seed() + number * 100L;
        Map<Integer, Integer> initiatorExits = testBed.node("transfer").exits();
        Clients clients =
                new Clients(transfers, direct, readers, List.of(transferAvailability, decisionAvailability), seed);
        try {
            injectFaults(round);
            testBed.heal();
            progressLog.log("healed");
            awaitReady();
            Sleep.millis(1_000);
        } finally {
            clients.stop();
        }
        progressLog.log("verifying");
        List<String> violations = new ArrayList<>(audit.verify(last));
        violations.addAll(readers.violations(last));
        violations.addAll(silentAborts.endRound(
                !initiatorExits.equals(testBed.node("transfer").exits())));
        return violations;
    }

    private void injectFaults(Round round) {
        long begin = System.nanoTime();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> running = new ArrayList<>();
            for (Step step : round.steps()) {
                Sleep.millis(Math.max(0, step.atSeconds() * 1_000L - (System.nanoTime() - begin) / 1_000_000));
                silentAborts.beforeFault(step.fault());
                running.add(threads.submit(() -> faultInjector.inject(step)));
            }
            for (Future<?> future : running) {
                future.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a fault could not be made or undone", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void awaitReady() {
        long deadline = System.nanoTime() + READY_LIMIT.toNanos();
        List<String> waiting = notReady();
        while (!waiting.isEmpty()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("not ready " + READY_LIMIT + " after healing: " + waiting);
            }
            Sleep.millis(300);
            waiting = notReady();
        }
        progressLog.log("all are ready");
    }

    private List<String> notReady() {
        return testBed.nodes().stream()
                .filter(node -> !node.isReady())
                .map(Node::name)
                .toList();
    }

    private Map<String, Object> metrics() {
        Map<String, Object> metrics = new TreeMap<>(transfers.counts());
        metrics.putAll(readers.counts());
        metrics.put("abortsForSilence", silentAborts.count());
        metrics.put("directTransactions", history.all().size());
        metrics.put(
                "directCalls",
                history.all().values().stream().mapToInt(List::size).sum());
        metrics.put(
                "longestGapTransfersMillis", transferAvailability.longestGap().toMillis());
        metrics.put(
                "longestGapDecisionsMillis", decisionAvailability.longestGap().toMillis());
        Map<String, Object> exits = new TreeMap<>();
        testBed.nodes().stream()
                .filter(node -> !node.exits().isEmpty())
                .forEach(node -> exits.put(node.name(), node.exits()));
        metrics.put("exitsByThemselves", exits);
        return metrics;
    }

    private Map<String, URI> addresses() {
        Map<String, URI> addresses = new TreeMap<>();
        Sites.COORDINATORS.forEach(name -> addresses.put(name, url(name, Sites.COORDINATOR_PORT)));
        return addresses;
    }

    private URI url(String name, int port) {
        return URI.create("http://" + testBed.network().host(name).address() + ":" + port);
    }
}

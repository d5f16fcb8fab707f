package dev.concordat.sample.demo;

import static dev.concordat.sample.demo.Polling.waitFor;

import dev.concordat.sample.driver.DirectTransfers;
import dev.concordat.sample.driver.EffectAudit;
import dev.concordat.sample.driver.Findings;
import dev.concordat.sample.driver.LeaderLookup;
import dev.concordat.sample.driver.Load;
import dev.concordat.sample.driver.ReplyCount;
import dev.concordat.sample.driver.TotalReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The demo scenario: runs the transfers, kills the leading coordinator and then a bank, and audits the databases. */
final class DemoScenario {

    private static final int DRAIN_SECONDS = 60;
    private static final int LEADER_SECONDS = 30;
    private static final Duration READ_PAUSE = Duration.ofMillis(500);

    private final Deployment deployment;
    private final DemoSettings settings;
    private final Terminal terminal;
    private final DirectTransfers direct;
    private final Load load;
    private final TotalReads consistentReads;
    private final TotalReads plainReads;

    DemoScenario(Deployment deployment, DemoSettings settings, Terminal terminal) {
        this.deployment = deployment;
        this.settings = settings;
        this.terminal = terminal;
        this.direct = new DirectTransfers(
                deployment.coordinators().stream().map(Server::url).toList(),
                deployment.bankA().url(),
                deployment.bankB().url());
        this.load = new Load(deployment.transfer().url(), System.nanoTime(), direct);
        this.consistentReads = TotalReads.consistent(deployment.transfer().url());
        this.plainReads = TotalReads.plain(deployment.transfer().url());
    }

    /** Runs the scenario and returns whether the audit is clean. */
    boolean run() {
        terminal.heading("%,d transfers from %d clients".formatted(settings.transfers(), settings.clients()));
        Stopwatch watch = new Stopwatch();
        CompletableFuture<Void> clients = CompletableFuture.runAsync(
                () -> load.run(settings.transfers(), settings.clients()),
                task -> Thread.ofPlatform().name("load").start(task));
        CompletableFuture<Void> readers = CompletableFuture.allOf(
                consistentReads.start(1, READ_PAUSE, () -> !clients.isDone()),
                plainReads.start(1, READ_PAUSE, () -> !clients.isDone()));
        ProgressLine progress = new ProgressLine(terminal, load.counts(), settings.transfers());
        progress.start();
        CompletableFuture<Void> leaderRestart = after(0.2, clients, this::killLeader);
        // Does not wait for the leader's restart, which can outlast the load.
        CompletableFuture<Void> bankRestart = after(0.5, clients, () -> killAndRestart(deployment.bankB(), "a bank"));
        CompletableFuture.allOf(clients, readers, leaderRestart, bankRestart).join();
        progress.stop();
        terminal.line("all settled in " + watch.lap());
        boolean clean = audit();
        return auditReads() && clean;
    }

    private boolean auditReads() {
        terminal.heading("The total of both banks, read without locks during the transfers and kills");
        check("consistent reads that were wrong", wrongShare(consistentReads), consistentReads.wrong() == 0);
        row("plain reads that were wrong", wrongShare(plainReads), terminal.dim("for comparison"));
        return consistentReads.wrong() == 0;
    }

    private static String wrongShare(TotalReads reads) {
        return "%,d of %,d".formatted(reads.wrong(), reads.succeeded());
    }

    private CompletableFuture<Void> killLeader() {
        LeaderLookup lookup = new LeaderLookup(Map.of());
        List<Server> nodes = deployment.coordinators();
        List<Server> found = new ArrayList<>();
        waitFor(
                LEADER_SECONDS,
                () -> nodes.stream()
                        .flatMap(node -> lookup.reportedBy(node.url()).stream())
                        .flatMap(id -> nodes.stream().filter(node -> node.name().equals(id)))
                        .findFirst()
                        .map(found::add)
                        .isPresent());
        if (found.isEmpty()) {
            throw new IllegalStateException("no coordinator reports a leader; see " + settings.logs());
        }
        return killAndRestart(found.getFirst(), "the leading coordinator");
    }

    /** Kills the process immediately and restarts it in the background, while the load and the scenario continue. */
    private CompletableFuture<Void> killAndRestart(Server victim, String role) {
        Stopwatch watch = new Stopwatch();
        victim.kill();
        terminal.line("%s  %s, %s".formatted(terminal.red("kill -9"), victim.name(), role));
        return CompletableFuture.runAsync(
                () -> {
                    victim.start();
                    victim.awaitReady();
                    terminal.line("%s  %s is back %s"
                            .formatted(terminal.green("started"), victim.name(), terminal.dim("after " + watch.lap())));
                },
                task -> Thread.ofPlatform().name("restart").start(task));
    }

    /** Runs the action once the given share of the transfers is settled. */
    private CompletableFuture<Void> after(
            double share, CompletableFuture<Void> clients, Supplier<CompletableFuture<Void>> action) {
        long threshold = Math.round(settings.transfers() * share);
        waitFor(Integer.MAX_VALUE, () -> clients.isDone() || load.counts().settled() >= threshold);
        return action.get();
    }

    private boolean audit() {
        terminal.heading("Audit, read from the databases themselves");
        boolean drained =
                waitFor(DRAIN_SECONDS, () -> deployment.ledgers().prepared().isEmpty());
        Findings found = deployment.ledgers().audit();
        ReplyCount counts = load.counts();
        Set<String> lost = new TreeSet<>(counts.acknowledged());
        lost.removeAll(found.posted());
        Set<String> unacknowledged = new TreeSet<>(found.posted());
        unacknowledged.removeAll(counts.acknowledged());
        check("money before", euros(found.initialCents()), true);
        check("money after", euros(found.totalCents()), found.totalCents() == found.initialCents());
        check("prepared transactions left", "" + found.prepared().size(), drained);
        check(
                "transfers acknowledged",
                "%,d".formatted(counts.done()),
                counts.unsettled().isEmpty());
        row("of these by plain REST calls", "%,d".formatted(direct.committed().size()), "");
        check("of these not in the ledger", "" + lost.size(), lost.isEmpty());
        check("in the ledger, not acknowledged", "" + unacknowledged.size(), unacknowledged.isEmpty());
        check(
                "partially applied transfers",
                "" + found.unbalanced().size(),
                found.unbalanced().isEmpty());
        check(
                "balances differing from the ledger",
                "" + found.wrongBalances().size(),
                found.wrongBalances().isEmpty());
        List<String> violations =
                new ArrayList<>(found.without(direct.committed()).violations());
        violations.addAll(counts.unsettled());
        violations.forEach(violation -> terminal.line(terminal.red(violation)));
        boolean effectsMatch = auditEffects(found.recorded().size());
        return drained && violations.isEmpty() && lost.isEmpty() && unacknowledged.isEmpty() && effectsMatch;
    }

    private boolean auditEffects(int transfers) {
        terminal.heading("Effects outside the databases: a fee (TCC) and an event (outbox) per transfer");
        boolean settled = waitFor(
                DRAIN_SECONDS,
                () -> EffectAudit.of(deployment.transfer().url()).equals(EffectAudit.expectedAfter(transfers)));
        EffectAudit found = EffectAudit.of(deployment.transfer().url());
        check("fees captured", "%,d".formatted(found.fees()), found.fees() == transfers);
        check("fees reserved, missing or surplus", "" + found.wrongFees(), found.wrongFees() == 0);
        check("events received", "%,d".formatted(found.events()), found.events() == transfers);
        check("events missing or surplus", "" + found.wrongEvents(), found.wrongEvents() == 0);
        return settled;
    }

    private void check(String label, String value, boolean passed) {
        row(label, value, passed ? terminal.green("ok") : terminal.red("WRONG"));
    }

    private void row(String label, String value, String mark) {
        terminal.line("%-34s %14s  %s".formatted(label, value, mark));
    }

    private static String euros(long cents) {
        return "%,d.%02d".formatted(cents / 100, cents % 100);
    }
}

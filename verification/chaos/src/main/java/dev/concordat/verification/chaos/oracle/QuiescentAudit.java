package dev.concordat.verification.chaos.oracle;

import dev.concordat.protocol.TransactionId;
import dev.concordat.sample.driver.BankLedgers;
import dev.concordat.sample.driver.Findings;
import dev.concordat.verification.stack.Leftovers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * Verifies the system at rest, with all faults removed, all processes up and no client active. Each check has a time
 * limit, and violations are returned as sentences.
 */
public final class QuiescentAudit {

    /** The limit from healing until the last branch is finished. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

    /** The minimum wait, because transfers that settle late create new branches. */
    private static final Duration MIN_WAIT = Duration.ofSeconds(5);

    private static final Duration CONVERGE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration MAX_AHEAD = Duration.ofMinutes(4);
    private static final int RECHECK_SAMPLE = 150;

    private final CoordinatorClient coordinators;
    private final History history;
    private final DirectLoad direct;
    private final StubParticipant stub;
    private final TransferLoad transfers;
    private final BankLedgers ledgers;
    private final Leftovers leftovers;
    private final Set<String> verified = new TreeSet<>();
    private final List<BalanceRead> reads = new ArrayList<>();
    private final Random random = new Random(1);

    public QuiescentAudit(
            CoordinatorClient coordinators,
            History history,
            DirectLoad direct,
            StubParticipant stub,
            TransferLoad transfers,
            BankLedgers ledgers,
            Leftovers leftovers) {
        this.coordinators = coordinators;
        this.history = history;
        this.direct = direct;
        this.stub = stub;
        this.transfers = transfers;
        this.ledgers = ledgers;
        this.leftovers = leftovers;
    }

    /**
     * Runs all checks. With {@code all} it queries every transaction of the run again, otherwise the new ones and a
     * sample of old ones.
     */
    public List<String> verify(boolean all) {
        List<String> violations = new ArrayList<>();
        long healed = System.nanoTime();
        List<String> unsettled = transfers.settle(Duration.ofSeconds(60));
        if (!unsettled.isEmpty()) {
            violations.add("transfers have no final answer a minute after healing: " + unsettled);
        }
        if (!transfers.commitAtEachBank(Duration.ofSeconds(60))) {
            violations.add("new transfers still fail a minute after healing");
        }
        violations.addAll(retryUntilClean(remaining(healed, DRAIN_TIMEOUT), leftovers::find));
        history.recordEvent("drained", Map.of("millis", (System.nanoTime() - healed) / 1_000_000));
        violations.addAll(checkLedgers());
        violations.addAll(checkBalances());
        violations.addAll(transfers.replaySample(all ? 200 : 40, random));
        violations.addAll(retryUntilClean(CONVERGE_TIMEOUT, this::checkAppliedIndexes));
        violations.addAll(checkDecisionsAgree(all));
        violations.addAll(stub.branches().contradictions());
        violations.addAll(retryUntilClean(DRAIN_TIMEOUT, this::checkDelivered));
        violations.addAll(retryUntilClean(DRAIN_TIMEOUT, this::checkFinished));
        history.all()
                .forEach((transaction, observations) -> HistoryCheck.of(observations)
                        .forEach(violation -> violations.add(transaction + ": " + violation)));
        return violations.stream().distinct().toList();
    }

    /** Checks S16, and that the databases contain exactly the acknowledged transfers. */
    private List<String> checkLedgers() {
        Findings findings = ledgers.audit();
        List<String> violations = new ArrayList<>(findings.violations());
        Set<String> missing = transfers.acknowledged();
        missing.removeAll(findings.posted());
        violations.addAll(describe("acknowledged transfers are not in the books", List.copyOf(missing)));
        Set<String> unknown = new TreeSet<>(findings.recorded());
        unknown.removeAll(transfers.acknowledged());
        violations.addAll(describe("transfers are in the books that no client was told of", List.copyOf(unknown)));
        return violations;
    }

    /** Checks that each balance matches the responses that clients received. */
    private List<String> checkBalances() {
        Map<String, Long> read = ledgers.balances();
        reads.add(new BalanceRead(history.now(), read));
        return BankCheck.of(ledgers.initialBalances(), transfers.transfers(), read);
    }

    /** The balances at a moment with no transfer in flight. */
    public record BalanceRead(long atNanos, Map<String, Long> cents) {}

    /** Returns the balances read by each audit. */
    public List<BalanceRead> reads() {
        return List.copyOf(reads);
    }

    /** Checks that each node has applied the highest commit index of any node. */
    private List<String> checkAppliedIndexes() {
        long commit = -1;
        List<String> behind = new ArrayList<>();
        for (String node : coordinators.nodes()) {
            commit = Math.max(commit, index(node, "commitIndex"));
        }
        for (String node : coordinators.nodes()) {
            long applied = index(node, "appliedIndex");
            if (applied < 0 || applied < commit) {
                behind.add(node + " has applied " + applied + " of " + commit);
            }
        }
        return describe("nodes are behind", behind);
    }

    private long index(String node, String field) {
        return coordinators.getJson(node, "/v1/cluster").path("log").path(field).asLong(-1);
    }

    /** Aborts undecided transactions, so that each has a decision, and checks that every node returns it. */
    private List<String> checkDecisionsAgree(boolean all) {
        List<String> violations = new ArrayList<>();
        for (String transaction : selectTransactions(all)) {
            Optional<ObservedResult> known = HistoryCheck.decision(history.of(transaction));
            ObservedResult expected = known.isPresent()
                    ? known.get()
                    : coordinators.abort("audit", coordinators.anyNode(), transaction, direct.bodyOf(transaction));
            for (String node : coordinators.nodes()) {
                ObservedResult actual = coordinators.get("audit", node, transaction);
                if (actual != expected) {
                    violations.add("%s is %s, but %s says %s".formatted(transaction, expected, node, actual));
                }
            }
            ObservedResult retried =
                    coordinators.commit("audit", coordinators.anyNode(), transaction, direct.bodyOf(transaction));
            if (retried != expected) {
                violations.add("%s is %s, but committed again it is %s".formatted(transaction, expected, retried));
            }
            verified.add(transaction);
        }
        violations.addAll(checkOrdersMatchDecisions());
        return violations;
    }

    /** Checks that no branch received an order that contradicts the decision (R1). */
    private List<String> checkOrdersMatchDecisions() {
        List<String> violations = new ArrayList<>();
        for (ReceivedOrders.OrderKind orderKind :
                List.of(ReceivedOrders.OrderKind.COMMIT, ReceivedOrders.OrderKind.ABORT)) {
            ObservedResult expected =
                    orderKind == ReceivedOrders.OrderKind.COMMIT ? ObservedResult.COMMITTED : ObservedResult.ABORTED;
            for (String transaction : stub.branches().transactionsWith(orderKind)) {
                Optional<ObservedResult> decision = HistoryCheck.decision(history.of(transaction));
                if (decision.isPresent() && decision.get() != expected) {
                    violations.add(
                            "%s is %s, but a branch was told to %s".formatted(transaction, decision.get(), orderKind));
                }
                if (decision.isEmpty()
                        && !isFromTheFuture(transaction)
                        && coordinators.get("audit", coordinators.anyNode(), transaction) != expected) {
                    violations.add("%s is not decided, but a branch was told to %s".formatted(transaction, orderKind));
                }
            }
        }
        return violations;
    }

    private Set<String> selectTransactions(boolean all) {
        Set<String> transactions = new TreeSet<>(history.all().keySet());
        transactions.removeIf(QuiescentAudit::isFromTheFuture);
        if (!all) {
            transactions.removeAll(verified);
            List<String> old = new ArrayList<>(verified);
            Collections.shuffle(old, random);
            transactions.addAll(old.subList(0, Math.min(RECHECK_SAMPLE, old.size())));
        }
        return transactions;
    }

    /**
     * Whether the id came from a node whose clock was ahead. Every call for it is rejected until its timestamp is
     * reached (contract.md, section 1).
     */
    private static boolean isFromTheFuture(String transaction) {
        long ahead = new TransactionId(transaction).createdAtMillis() - System.currentTimeMillis();
        return ahead > MAX_AHEAD.toMillis();
    }

    /** Checks that every prepared branch of a committed transaction has received the commit. */
    private List<String> checkDelivered() {
        List<String> waiting = new ArrayList<>();
        history.all().forEach((transaction, observations) -> {
            if (HistoryCheck.decision(observations).orElse(ObservedResult.UNKNOWN) == ObservedResult.COMMITTED) {
                stub.branches().awaitingCommit(transaction).forEach(key -> waiting.add(key.toString()));
            }
        });
        return describe("branches were not told that they are committed", waiting);
    }

    /** Checks that no transaction is waiting for a participant or has a branch with an unprovable outcome. */
    private List<String> checkFinished() {
        List<String> found = new ArrayList<>();
        for (String status : List.of("committing", "aborting")) {
            JsonNode page = coordinators.getJson(
                    coordinators.nodes().getFirst(), "/v1/transactions?limit=100&status=" + status);
            if (!page.has("items")) {
                found.add("the list of transactions cannot be read");
            }
            for (JsonNode item : page.path("items")) {
                found.add(item.path("transaction").asString() + " " + status + " " + item.path("branches"));
            }
        }
        return describe("transactions are not finished", found);
    }

    private static List<String> describe(String description, List<String> items) {
        return items.isEmpty() ? List.of() : List.of(description + ": " + items);
    }

    private static Duration remaining(long since, Duration limit) {
        Duration left = limit.minusNanos(System.nanoTime() - since);
        return left.compareTo(MIN_WAIT) < 0 ? MIN_WAIT : left;
    }

    /** Repeats a check until it passes or the limit expires. */
    private static List<String> retryUntilClean(Duration limit, Supplier<List<String>> check) {
        long deadline = System.nanoTime() + limit.toNanos();
        List<String> violations = check.get();
        while (!violations.isEmpty() && System.nanoTime() < deadline) {
            Sleep.millis(250);
            violations = check.get();
        }
        return violations;
    }
}

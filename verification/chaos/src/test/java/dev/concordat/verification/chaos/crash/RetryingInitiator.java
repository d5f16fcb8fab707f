package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_REQUEST;

import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.internal.ReceiptsHeader;
import dev.concordat.sample.driver.TransferClient;
import dev.concordat.sample.driver.TransferReply;
import dev.concordat.verification.chaos.crash.DirectTransaction.Result;
import dev.concordat.verification.chaos.oracle.CoordinatorClient;
import dev.concordat.verification.chaos.oracle.ObservedResult;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An initiator that retries at one coordinator after another until it knows the outcome, as the API contract requires.
 * It moves 1.00 from an account at bank-a to the account with the same number at bank-b. Thread-safe.
 */
final class RetryingInitiator {

    private static final String NAME = "initiator";
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(4);
    private static final String ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

    private final SecureRandom random = new SecureRandom();
    private final Http http = new Http(Duration.ofSeconds(20), Duration.ofSeconds(2));
    private final CoordinatorClient coordinators;
    private final Stack stack;
    private final TransferClient transfers;
    private final OutcomeAudit audit;

    RetryingInitiator(CoordinatorClient coordinators, Stack stack, OutcomeAudit audit) {
        this.coordinators = coordinators;
        this.stack = stack;
        this.audit = audit;
        this.transfers = new TransferClient(stack.transfer().url());
    }

    /**
     * The outcome of a transaction.
     *
     * @param transaction the id, or null if the transfer service did not return it
     * @param committed whether the money has moved
     */
    record Outcome(@Nullable String transaction, boolean committed) {}

    /** Runs the workload that reaches a crash point, starting at the given coordinator. */
    Outcome run(CrashPoint point, PrepareMode mode, String node, int account) {
        return switch (point.workload()) {
            case CARRIED, SNAPSHOT -> carried(begin(mode), node, account);
            case VOTING -> mode == ON_REQUEST ? carried(begin(mode), node, account) : begun(mode, node, account);
            case BEGUN -> begun(mode, node, account);
            case ABORTED -> aborted(begin(mode), node, account);
            case PREPARED_AND_ABORTED ->
                mode == ON_REQUEST
                        ? withUnnoticedCall(
                                point.victim() == CrashPoint.Victim.BANK_A ? stack.bankA() : stack.bankB(),
                                node,
                                account)
                        : aborted(begin(mode), node, account);
            case TRANSFER -> transfer(account);
        };
    }

    /** Begins a transaction without the coordinators, as the starter does. */
    DirectTransaction begin(PrepareMode mode) {
        return register(newId(), mode);
    }

    private DirectTransaction register(String id, PrepareMode mode) {
        DirectTransaction transaction = new DirectTransaction(id, mode, http);
        audit.register(transaction);
        return transaction;
    }

    /** Writes at both banks and commits, or aborts if a write fails. */
    Outcome carried(DirectTransaction transaction, String node, int account) {
        return work(transaction, account) ? commit(transaction, node) : abort(transaction, node);
    }

    /** Commits with the branch list. The coordinator requests the votes of held branches. */
    Outcome commit(DirectTransaction transaction, String node) {
        return commit(transaction, node, "{\"await\":\"decision\",\"branches\":" + transaction.branches(true) + "}");
    }

    Outcome commit(DirectTransaction transaction, String node, String body) {
        return decide(
                        transaction,
                        node,
                        next -> coordinators.commit(
                                NAME,
                                next,
                                transaction.id(),
                                body,
                                Map.of(ReceiptsHeader.NAME, transaction.receipts())))
                .orElseGet(() -> abort(transaction, node));
    }

    Outcome abort(DirectTransaction transaction, String node) {
        String body = "{\"branches\":" + transaction.branches(false) + "}";
        return decide(transaction, node, next -> coordinators.abort(NAME, next, transaction.id(), body))
                .orElseThrow(() -> new AssertionError("the abort of " + transaction + " was rejected"));
    }

    private Outcome begun(PrepareMode mode, String node, int account) {
        Rounds rounds = new Rounds(node);
        String id = null;
        while (id == null) {
            id = coordinators.begin(NAME, rounds.next());
        }
        DirectTransaction transaction = register(id, mode);
        boolean worked = work(transaction, account);
        for (String branch : transaction.branches(false)) {
            worked &= rounds.send(next -> coordinators.enlist(NAME, next, transaction.id(), branch))
                    == ObservedResult.ACTIVE;
        }
        return worked ? commit(transaction, node, "{\"await\":\"decision\"}") : abort(transaction, node);
    }

    private Outcome aborted(DirectTransaction transaction, String node, int account) {
        work(transaction, account);
        return abort(transaction, node);
    }

    /** The bank prepares, but its vote has a receipt that the commit lacks. */
    private Outcome withUnnoticedCall(JavaProcess bank, String node, int account) {
        DirectTransaction transaction = begin(ON_REQUEST);
        if (!work(transaction, account)) {
            return abort(transaction, node);
        }
        transaction.postUnnoticed(bank, "4", account, 1);
        return commit(transaction, node);
    }

    /** Returns the decision, or empty if the request is rejected without one. */
    private Optional<Outcome> decide(
            DirectTransaction transaction, String node, Function<String, ObservedResult> request) {
        ObservedResult result = new Rounds(node).send(request);
        return result == ObservedResult.COMMITTED || result == ObservedResult.ABORTED
                ? Optional.of(recordOutcome(transaction.id(), result == ObservedResult.COMMITTED))
                : Optional.empty();
    }

    private Outcome recordOutcome(String transaction, boolean committed) {
        audit.recordOutcome(transaction, committed);
        return new Outcome(transaction, committed);
    }

    /** Whether to retry. That includes a 500, which guarantees as little as a broken connection. */
    private static boolean isOpen(ObservedResult observedResult) {
        return observedResult == ObservedResult.UNKNOWN
                || observedResult == ObservedResult.REFUSED
                || observedResult == ObservedResult.UNEXPECTED;
    }

    /**
     * Writes at both banks, and returns whether all calls have succeeded. A conversation credits the account in two calls. With
     * early prepare, the second would wait for the lock of the first.
     */
    boolean work(DirectTransaction transaction, int account) {
        long later = transaction.mode() == ON_REQUEST ? 60 : 0;
        return transaction.post(stack.bankA(), "1", account, -100) == Result.ACCEPTED
                && transaction.post(stack.bankB(), "2", account, 100 - later) == Result.ACCEPTED
                && (later == 0 || transaction.post(stack.bankB(), "3", account, later) == Result.ACCEPTED);
    }

    static String transferRequest(int account) {
        return "{\"from\":\"bank-a/%d\",\"to\":\"bank-b/%d\",\"amount\":\"1.00\"}".formatted(account, account);
    }

    /** Calls the transfer service, and repeats the request under its key until the outcome is known. */
    Outcome transfer(int account) {
        String key = newId();
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            TransferReply reply = transfers.send(transferRequest(account), key);
            if (reply instanceof TransferReply.Acknowledged acknowledged) {
                return recordOutcome(acknowledged.transaction(), true);
            }
            if (!(reply instanceof TransferReply.Unsettled)) {
                return new Outcome(null, false);
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError("no final answer to a transfer: " + reply);
            }
            Sleep.millis(100);
        }
    }

    /** Cycles through the coordinators, for as long as a process may need to start. */
    private final class Rounds {
        private final List<String> nodes = coordinators.nodes();
        private final long deadline = System.nanoTime() + TIMEOUT_NANOS;
        private int at;
        private boolean requests;

        Rounds(String first) {
            this.at = nodes.indexOf(first);
        }

        /** Sends the request to one node after another until its result is known. */
        ObservedResult send(Function<String, ObservedResult> request) {
            ObservedResult result = ObservedResult.UNKNOWN;
            while (isOpen(result)) {
                result = request.apply(next());
            }
            return result;
        }

        String next() {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("no coordinator has given a final answer for minutes");
            }
            if (requests) {
                Sleep.millis(50);
                at++;
            }
            requests = true;
            return nodes.get(at % nodes.size());
        }
    }

    /** Generates a transaction id, as any client can. */
    private String newId() {
        long millis = System.currentTimeMillis();
        StringBuilder text = new StringBuilder();
        for (int shift = 45; shift >= 0; shift -= 5) {
            text.append(ALPHABET.charAt((int) (millis >>> shift) & 31));
        }
        random.ints(16, 0, 32).forEach(index -> text.append(ALPHABET.charAt(index)));
        return text.toString();
    }
}

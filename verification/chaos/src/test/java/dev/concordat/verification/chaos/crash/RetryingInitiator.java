package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.chaos.oracle.CoordinatorClient;
import dev.concordat.verification.chaos.oracle.ObservedResult;
import dev.concordat.verification.chaos.oracle.Sleep;
import dev.concordat.verification.stack.TransferClient;
import dev.concordat.verification.stack.TransferReply;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();
    private final CoordinatorClient coordinators;
    private final URI bankA;
    private final URI bankB;
    private final TransferClient transfers;
    private final Consumer<String> begun;

    /**
     * Creates the client.
     *
     * @param begun receives the id of every transaction that does not go through the transfer service
     */
    RetryingInitiator(
            CoordinatorClient coordinators, URI bankA, URI bankB, URI transferService, Consumer<String> begun) {
        this.begun = begun;
        this.coordinators = coordinators;
        this.bankA = bankA;
        this.bankB = bankB;
        this.transfers = new TransferClient(http, transferService.resolve("/transfers"));
    }

    /**
     * The outcome of a transaction.
     *
     * @param transaction the id, or null if the transfer service did not return it
     * @param committed whether the money has moved
     */
    record Outcome(@Nullable String transaction, boolean committed) {}

    /** Runs the workload that reaches a crash point, starting at the given coordinator. */
    Outcome run(CrashPoint.Workload workload, String node, int account) {
        return switch (workload) {
            case CARRIED, SNAPSHOT -> carried(newId(), node, account);
            case BEGUN -> begun(node, account);
            case ABORTED -> aborted(node, account);
            case TRANSFER -> transfer(account);
        };
    }

    /** Writes at both banks and commits with their votes, or aborts if a write fails. */
    Outcome carried(String transaction, String node, int account) {
        return work(transaction, account) ? commit(transaction, node) : abort(transaction, node);
    }

    /** Commits with a branch list that contains both banks' votes. */
    Outcome commit(String transaction, String node) {
        return decide(transaction, node, true, """
                {"await":"decision","branches":[{"branch":"1","participant":"bank-a","vote":"prepared"},
                {"branch":"2","participant":"bank-b","vote":"prepared"}]}""");
    }

    /** Aborts both branches. */
    Outcome abort(String transaction, String node) {
        return decide(transaction, node, false, "");
    }

    private Outcome begun(String node, int account) {
        Rounds rounds = new Rounds(node);
        String transaction = null;
        while (transaction == null) {
            transaction = coordinators.begin(NAME, rounds.next());
        }
        begun.accept(transaction);
        boolean worked = work(transaction, account);
        for (String branch : List.of("1", "2")) {
            String body = "{\"branch\":\"%s\",\"participant\":\"%s\"}"
                    .formatted(branch, branch.equals("1") ? "bank-a" : "bank-b");
            ObservedResult observedResult = ObservedResult.UNKNOWN;
            while (isOpen(observedResult)) {
                observedResult = coordinators.enlist(NAME, rounds.next(), transaction, body);
            }
            worked &= observedResult == ObservedResult.ACTIVE;
        }
        return decide(transaction, node, worked, "{\"await\":\"decision\"}");
    }

    private Outcome aborted(String node, int account) {
        String transaction = newId();
        work(transaction, account);
        return abort(transaction, node);
    }

    private Outcome decide(String transaction, String node, boolean commit, String body) {
        Rounds rounds = new Rounds(node);
        while (commit) {
            ObservedResult observedResult = coordinators.commit(NAME, rounds.next(), transaction, body);
            if (observedResult == ObservedResult.COMMITTED || observedResult == ObservedResult.ABORTED) {
                return new Outcome(transaction, observedResult == ObservedResult.COMMITTED);
            }
            commit = isOpen(observedResult);
        }
        while (true) {
            ObservedResult observedResult = coordinators.abort(NAME, rounds.next(), transaction, """
                    {"branches":[{"branch":"1","participant":"bank-a"},{"branch":"2","participant":"bank-b"}]}""");
            if (observedResult == ObservedResult.COMMITTED || observedResult == ObservedResult.ABORTED) {
                return new Outcome(transaction, observedResult == ObservedResult.COMMITTED);
            }
            if (!isOpen(observedResult)) {
                throw new AssertionError("an abort of " + transaction + " was answered: " + observedResult);
            }
        }
    }

    /** Whether to retry. That includes a 500, which guarantees as little as a broken connection. */
    private static boolean isOpen(ObservedResult observedResult) {
        return observedResult == ObservedResult.UNKNOWN
                || observedResult == ObservedResult.REFUSED
                || observedResult == ObservedResult.UNEXPECTED;
    }

    /** Writes at both banks, and returns whether both branches voted prepared. */
    boolean work(String transaction, int account) {
        return postEntry(bankA, transaction, "1", account, "-1.00") == PostingResult.PREPARED
                && postEntry(bankB, transaction, "2", account, "1.00") == PostingResult.PREPARED;
    }

    /** A bank's response for its branch. */
    enum PostingResult {
        /** The branch is prepared. */
        PREPARED,
        /** The branch is not prepared. */
        REFUSED,
        /** There was no response. */
        UNKNOWN
    }

    /** Posts a ledger entry as a branch of the transaction. */
    PostingResult postEntry(URI bank, String transaction, String branch, int account, String amount) {
        HttpRequest request = HttpRequest.newBuilder(bank.resolve("/accounts/" + account + "/entries"))
                .timeout(Duration.ofSeconds(20))
                .header("Content-Type", "application/json")
                .header("Concordat-Transaction", "\"%s\";timeout=20000;branch=\"%s\"".formatted(transaction, branch))
                .POST(HttpRequest.BodyPublishers.ofString("{\"amount\":\"" + amount + "\"}"))
                .build();
        try {
            HttpResponse<Void> response = http.send(request, HttpResponse.BodyHandlers.discarding());
            boolean prepared = response.statusCode() / 100 == 2
                    && response.headers()
                            .firstValue("Concordat-Branches")
                            .orElse("")
                            .contains("vote=prepared");
            return prepared ? PostingResult.PREPARED : PostingResult.REFUSED;
        } catch (IOException e) {
            return PostingResult.UNKNOWN;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Calls the transfer service, and repeats the request under its key until the outcome is known. */
    Outcome transfer(int account) {
        String body = "{\"from\":\"bank-a/%d\",\"to\":\"bank-b/%d\",\"amount\":\"1.00\"}".formatted(account, account);
        String key = newId();
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (true) {
            TransferReply reply = transfers.send(body, key);
            if (reply instanceof TransferReply.Acknowledged acknowledged) {
                return new Outcome(acknowledged.transaction(), true);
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
    String newId() {
        long millis = System.currentTimeMillis();
        StringBuilder text = new StringBuilder();
        for (int shift = 45; shift >= 0; shift -= 5) {
            text.append(ALPHABET.charAt((int) (millis >>> shift) & 31));
        }
        random.ints(16, 0, 32).forEach(index -> text.append(ALPHABET.charAt(index)));
        begun.accept(text.toString());
        return text.toString();
    }
}

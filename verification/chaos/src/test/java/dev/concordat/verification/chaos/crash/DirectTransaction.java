package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_RETURN;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptsHeader;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A transaction whose initiator is the test, so that a scenario controls each step. It calls the banks with the headers of a
 * starter, and records their responses. Thread-safe.
 */
final class DirectTransaction {

    /** Longer than {@link RecoveryVerifier} waits, so that the timeout cannot clean up what a decision has left behind. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final String id;
    private final PrepareMode mode;
    private final Http http;
    private final Map<String, Branch> branches = new LinkedHashMap<>();
    private final Map<BranchId, Long> receipts = new LinkedHashMap<>();
    private final List<Entry> entries = new ArrayList<>();

    DirectTransaction(String id, PrepareMode mode, Http http) {
        this.id = id;
        this.mode = mode;
        this.http = http;
    }

    /** The ledger entry that a call writes. */
    record Entry(String bank, String call, int account, long cents) {}

    /** A branch, with the instance that holds it if it is not prepared yet. */
    private record Branch(
            String id, String participant, @Nullable String instance) {

        String json(boolean withVote) {
            String vote = withVote ? ",\"vote\":\"prepared\"" : "";
            return "{\"branch\":\"%s\",\"participant\":\"%s\"%s}"
                    .formatted(id, participant, instance == null ? vote : ",\"instance\":\"" + instance + "\"");
        }
    }

    /** The result of a call. */
    enum Result {
        /** The branch is held in a conversation, or prepared with early prepare. */
        ACCEPTED,
        /** The call has failed. */
        REFUSED,
        /** There was no response. */
        UNKNOWN
    }

    String id() {
        return id;
    }

    PrepareMode mode() {
        return mode;
    }

    /** Posts a ledger entry. */
    Result post(JavaProcess bank, String call, int account, long cents) {
        Entry entry = new Entry(bank.name(), call, account, cents);
        synchronized (this) {
            // An abort also names the calls without a response.
            branches.putIfAbsent(call, new Branch(call, bank.name(), null));
        }
        return send(bank, entry).map(response -> accept(entry, response)).orElse(Result.UNKNOWN);
    }

    /** Posts a ledger entry and discards the response, as a proxy may. */
    void postUnnoticed(JavaProcess bank, String call, int account, long cents) {
        if (send(bank, new Entry(bank.name(), call, account, cents))
                .filter(DirectTransaction::isSuccess)
                .isEmpty()) {
            throw new IllegalStateException("call " + call + " of " + id + " has failed");
        }
    }

    private Optional<HttpResponse<String>> send(JavaProcess bank, Entry entry) {
        URI url = bank.url().resolve("/accounts/" + entry.account() + "/entries");
        String body = "{\"amount\":\"" + BigDecimal.valueOf(entry.cents(), 2) + "\"}";
        try {
            return Optional.of(http.withHeaders(Map.of("Concordat-Transaction", header(entry.call())))
                    .sendJson("POST", url, body));
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private synchronized String header(String call) {
        String header =
                "\"%s\";timeout=%d;branch=\"%s\";rules=single-transaction".formatted(id, TIMEOUT.toMillis(), call);
        if (mode == ON_RETURN) {
            return header;
        }
        List<Branch> held = branches.values().stream()
                .filter(branch -> branch.instance() != null)
                .toList();
        return header
                + ";prepare=on-request;connections=%d;holders=\"%s\";held-by=\"%s\";serial"
                        .formatted(
                                held.size(),
                                held.stream().map(Branch::participant).collect(Collectors.joining(" ")),
                                held.stream()
                                        .map(branch -> branch.participant() + "/" + branch.instance())
                                        .collect(Collectors.joining(" ")));
    }

    private synchronized Result accept(Entry entry, HttpResponse<String> response) {
        HttpHeaders headers = response.headers();
        List<BranchesHeader.Entry> listed = BranchesHeader.parse(
                        headers.firstValue(BranchesHeader.NAME).orElse(""))
                .branches();
        if (!isSuccess(response) || listed.stream().anyMatch(branch -> branch.vote() == Vote.REFUSED)) {
            return Result.REFUSED;
        }
        Violation.unless(
                listed.size() == 1 && listed.getFirst().vote() == (mode == ON_RETURN ? Vote.PREPARED : null),
                "a successful call with " + mode + " lists " + listed);
        String branch = listed.getFirst().branch().value();
        branches.remove(entry.call());
        branches.put(branch, new Branch(branch, entry.bank(), listed.getFirst().instance()));
        ReceiptsHeader.parse(headers.firstValue(ReceiptsHeader.NAME).orElse(null), new BranchId(entry.call()))
                .forEach((held, sum) -> receipts.merge(held, sum, Long::sum));
        entries.add(entry);
        return Result.ACCEPTED;
    }

    private static boolean isSuccess(HttpResponse<String> response) {
        return response.statusCode() / 100 == 2;
    }

    /** Returns a JSON object for each branch. A held branch never has a vote. */
    synchronized List<String> branches(boolean withVotes) {
        return branches.values().stream().map(branch -> branch.json(withVotes)).toList();
    }

    /** Returns the value of the commit's receipts header. */
    synchronized String receipts() {
        return ReceiptsHeader.format(receipts, null);
    }

    /** Returns the entries of the accepted calls. */
    synchronized Set<Entry> entries() {
        return Set.copyOf(entries);
    }

    @Override
    public String toString() {
        return id;
    }
}

package dev.concordat.coordinator.cli.client;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads transactions from the coordinators for the commands. It throws the exceptions of {@link ClusterClient}.
 * Thread-safe.
 */
public final class TransactionReader {

    /** The maximum number of committing transactions, and of aborting ones, that {@link #decided} reads. */
    static final int MAX_UNFINISHED = 10_000;

    /** The maximum number of committed transactions that {@link #decided} reads. */
    static final int MAX_COMMITTED = 100_000;

    private static final JsonMapper JSON = new JsonMapper();
    private static final int PAGE_SIZE = 500;

    private final ClusterClient clusterClient;

    public TransactionReader(ClusterClient clusterClient) {
        this.clusterClient = clusterClient;
    }

    /**
     * The listed transactions.
     *
     * @param truncated whether the list was truncated
     */
    public record TransactionListing(List<TransactionView> views, boolean truncated) {

        public static final TransactionListing NONE = new TransactionListing(List.of(), false);

        public TransactionListing {
            views = List.copyOf(views);
        }
    }

    /** Returns a transaction, or a problem if it is unknown or forgotten. */
    public CoordinatorResponse transaction(TransactionId transaction) {
        CoordinatorResponse response = clusterClient.get("v1/transactions/" + transaction, "transaction");
        if (!response.isProblem() && !view(response.body()).transaction().equals(transaction.value())) {
            throw unreadable(transaction.value());
        }
        return response;
    }

    /**
     * Lists the committing and the aborting transactions of any age, at most {@value #MAX_UNFINISHED} of each, and then
     * at most {@value #MAX_COMMITTED} committed ones; each group newest first. A transaction that completes during the
     * listing therefore appears last as committed.
     *
     * @param since the earliest creation time of the committed transactions to read
     */
    public TransactionListing decided(Instant since) {
        TransactionListing undelivered = undelivered();
        List<TransactionView> found = new ArrayList<>(undelivered.views());
        boolean committedComplete = list("status=committed", since, MAX_COMMITTED, found);
        return new TransactionListing(found, undelivered.truncated() || !committedComplete);
    }

    /** Lists the transactions that are decided but not complete. */
    public TransactionListing undelivered() {
        List<TransactionView> found = new ArrayList<>();
        boolean committing = list("status=committing", Instant.MIN, MAX_UNFINISHED, found);
        boolean aborting = list("status=aborting", Instant.MIN, MAX_UNFINISHED, found);
        return new TransactionListing(found, !(committing && aborting));
    }

    /** Lists the newest aborting and aborted transactions that were created since then. */
    public List<TransactionView> aborted(Instant since) {
        List<TransactionView> found = new ArrayList<>();
        list("status=aborting", since, MAX_UNFINISHED, found);
        list("status=aborted", since, MAX_UNFINISHED, found);
        return found;
    }

    /** Adds the matching transactions to {@code found}, and returns whether the list is complete. */
    private boolean list(String query, Instant since, int limit, List<TransactionView> found) {
        String after = "";
        for (int page = 0; page < limit / PAGE_SIZE; page++) {
            JsonNode body = clusterClient
                    .get("v1/transactions?limit=" + PAGE_SIZE + "&" + query + after, "items")
                    .result();
            for (JsonNode item : body.path("items")) {
                TransactionView view = view(item);
                if (new TransactionId(view.transaction()).createdAt().isBefore(since)) {
                    return true;
                }
                found.add(view);
            }
            if (!body.has("next")) {
                return true;
            }
            after = "&after=" + id(body.path("next").asString(""));
        }
        return false;
    }

    private static TransactionId id(String text) {
        try {
            return new TransactionId(text);
        } catch (IllegalArgumentException malformed) {
            throw unreadable(text);
        }
    }

    /** Parses a transaction. Its identifiers are validated, because they become part of commands that users copy. */
    public static TransactionView view(JsonNode body) {
        String transaction = body.path("transaction").asString("");
        try {
            TransactionView view = JSON.treeToValue(body, TransactionView.class);
            id(view.transaction());
            view.branches().forEach(branch -> {
                new BranchId(branch.branch());
                new ParticipantName(branch.participant());
            });
            return view;
        } catch (JacksonException | NullPointerException | IllegalArgumentException malformed) {
            throw unreadable(transaction);
        }
    }

    private static ClientFailure unreadable(String transaction) {
        return new ClientFailure(
                "A coordinator's view of the transaction " + transaction + " cannot be read",
                "Use the jar of the coordinators' own version");
    }
}

package dev.concordat.coordinator.cli.client;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads transactions from the coordinators for the commands. It throws the exceptions of {@link ClusterClient}.
 * Thread-safe.
 */
public final class TransactionReader {

    /** The maximum number of committing transactions, and of aborting ones, that {@link #undelivered} reads. */
    static final int MAX_UNFINISHED = 10_000;

    /** The same for {@link #decided}. It limits only the heap of an audit, which must check them all. */
    static final int MAX_AUDITED_UNFINISHED = 250_000;

    /** The maximum number of committed transactions that {@link #decided} reads. */
    static final int MAX_COMMITTED = 100_000;

    private static final JsonMapper JSON = new JsonMapper();
    private static final int PAGE_SIZE = 500;

    /** A page that has fewer of the wanted transactions costs more than a request for each. */
    private static final int MIN_WANTED_PER_PAGE = 20;

    /** No cursor is above the ids from here on. */
    private static final TransactionId LAST_MILLI = new TransactionId("7ZZZZZZZZZ0000000000000000");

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
     * Lists the committing and the aborting transactions of any age, at most {@value #MAX_AUDITED_UNFINISHED} of each, and then
     * at most {@value #MAX_COMMITTED} committed ones; each group newest first. A transaction that completes during the
     * listing therefore appears last as committed.
     *
     * @param since the earliest creation time of the committed transactions to read
     */
    public TransactionListing decided(Instant since) {
        TransactionListing undelivered = undelivered(MAX_AUDITED_UNFINISHED);
        List<TransactionView> found = new ArrayList<>(undelivered.views());
        boolean committedComplete = list("status=committed", since, MAX_COMMITTED, found);
        return new TransactionListing(found, undelivered.truncated() || !committedComplete);
    }

    /** Lists the transactions that are decided but not complete. */
    public TransactionListing undelivered() {
        return undelivered(MAX_UNFINISHED);
    }

    private TransactionListing undelivered(int limit) {
        List<TransactionView> found = new ArrayList<>();
        boolean committing = list("status=committing", Instant.MIN, limit, found);
        boolean aborting = list("status=aborting", Instant.MIN, limit, found);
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

    /** Returns the views of those transactions that pages of the list supply cheaply. The others need {@link #transaction}. */
    public Map<TransactionId, TransactionView> findInPages(Collection<TransactionId> transactions) {
        NavigableSet<TransactionId> wanted = new TreeSet<>(transactions);
        wanted.tailSet(LAST_MILLI, true).clear();
        Map<TransactionId, TransactionView> found = new HashMap<>();
        TransactionId listedDownTo = null;
        while (wanted.size() >= PAGE_SIZE) {
            TransactionId nextMilli =
                    TransactionId.of(wanted.last().createdAtMillis() + 1, new byte[TransactionId.RANDOM_BYTES]);
            TransactionId after =
                    listedDownTo != null && listedDownTo.compareTo(nextMilli) < 0 ? listedDownTo : nextMilli;
            JsonNode body = clusterClient
                    .get("v1/transactions?limit=" + PAGE_SIZE + "&after=" + after, "items")
                    .result();
            int before = found.size();
            for (JsonNode item : body.path("items")) {
                TransactionId listed = id(item.path("transaction").asString(""));
                if (wanted.remove(listed)) {
                    found.put(listed, view(item));
                }
            }
            if (!body.has("next")) {
                break;
            }
            listedDownTo = id(body.path("next").asString(""));
            wanted.tailSet(listedDownTo, true).clear();
            for (int left = found.size() - before < MIN_WANTED_PER_PAGE ? PAGE_SIZE : 0; left > 0; left--) {
                wanted.pollLast();
            }
        }
        return found;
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

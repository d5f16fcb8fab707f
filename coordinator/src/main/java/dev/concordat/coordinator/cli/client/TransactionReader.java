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

/** Transactions as the coordinators tell them to a command. Throws what {@link Coordinators} throws. Thread-safe. */
public final class TransactionReader {

    /** Most committing and most aborting transactions that {@link #decided} reads. */
    static final int MAX_UNFINISHED = 10_000;

    /** Most committed transactions that {@link #decided} reads. */
    static final int MAX_COMMITTED = 100_000;

    private static final JsonMapper JSON = new JsonMapper();
    private static final int PAGE = 500;

    private final Coordinators coordinators;

    public TransactionReader(Coordinators coordinators) {
        this.coordinators = coordinators;
    }

    /**
     * What was listed.
     *
     * @param cutShort whether there was more
     */
    public record Listing(List<TransactionView> views, boolean cutShort) {

        public static final Listing NONE = new Listing(List.of(), false);

        public Listing {
            views = List.copyOf(views);
        }
    }

    /** A transaction, or a problem: it was never seen, or is too old to be known. */
    public Answer transaction(TransactionId transaction) {
        Answer answer = coordinators.get("v1/transactions/" + transaction, "transaction");
        if (!answer.isProblem() && !view(answer.body()).transaction().equals(transaction.value())) {
            throw unreadable(transaction.value());
        }
        return answer;
    }

    /**
     * Transactions that are decided and not complete, however old, at most {@value #MAX_UNFINISHED} of each kind, then
     * those that were committed, at most {@value #MAX_COMMITTED}; the newest of each first. So a transaction that was
     * both is last seen committed.
     *
     * @param since those that were committed are read back to here, by when they were created
     */
    public Listing decided(Instant since) {
        List<TransactionView> found = new ArrayList<>();
        boolean owed = owed(found);
        boolean committed = list("status=committed", since, MAX_COMMITTED, found);
        return new Listing(found, !(owed && committed));
    }

    /** Those of them that are not complete. */
    public Listing owed() {
        List<TransactionView> found = new ArrayList<>();
        boolean whole = owed(found);
        return new Listing(found, !whole);
    }

    private boolean owed(List<TransactionView> found) {
        boolean committing = list("status=committing", Instant.MIN, MAX_UNFINISHED, found);
        boolean aborting = list("status=aborting", Instant.MIN, MAX_UNFINISHED, found);
        return committing && aborting;
    }

    /** Adds what is there, and tells whether that is all. */
    private boolean list(String query, Instant since, int most, List<TransactionView> found) {
        String after = "";
        for (int page = 0; page < most / PAGE; page++) {
            JsonNode body = coordinators
                    .get("v1/transactions?limit=" + PAGE + "&" + query + after, "items")
                    .body();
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

    /** Reads a transaction. Its names become parts of commands to be copied, so they are checked. */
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

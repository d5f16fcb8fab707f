package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.Audit;
import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.CoordinatorResponse;
import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.UserInput;
import java.time.Instant;
import java.util.List;

/** Parses and looks up the transactions named on the command line. */
final class TransactionLookup {

    private TransactionLookup() {}

    /**
     * Parses a transaction id.
     *
     * @throws ClientFailure if it is malformed
     */
    static TransactionId parseId(String text) {
        try {
            return TransactionId.parse(UserInput.unquote(text));
        } catch (IllegalArgumentException malformed) {
            throw new ClientFailure(
                    "This is not a transaction id (" + malformed.getMessage() + ")",
                    "Copy the whole id from a log, from the third part of a name in pg_prepared_xacts, or"
                            + " from the output of list");
        }
    }

    /**
     * Fetches a transaction.
     *
     * @throws ClientFailure if no coordinator knows it
     */
    static TransactionView find(Session session, TransactionId id) {
        return viewOrThrow(session, id, session.transactions().transaction(id));
    }

    /** Posts an action on a transaction, and returns the transaction afterwards. */
    static TransactionView post(Session session, TransactionId id, String action, String body) {
        String path = "v1/transactions/" + id + "/" + action;
        return viewOrThrow(session, id, session.coordinators().post(path, "transaction", body));
    }

    /** Returns the transaction in a response, or throws a failure that explains to an operator why there is none. */
    private static TransactionView viewOrThrow(Session session, TransactionId id, CoordinatorResponse response) {
        if (!response.isProblem()) {
            return TransactionReader.view(response.body());
        }
        throw notFoundFailure(session, id, response);
    }

    /** Explains why a response has no transaction. */
    static ClientFailure notFoundFailure(Session session, TransactionId id, CoordinatorResponse response) {
        return switch (response.slug()) {
            case "transaction-unknown" ->
                new ClientFailure(
                        "No coordinator knows the transaction " + id,
                        "An abort that leaves nothing to roll back in other services has no record: search the log of"
                                + " the service that began it for this id. Otherwise it is undecided: if it has a branch, it is"
                                + " aborted when it times out, or now by the command abort. If it is of another cluster, name that by --coordinator");
            case "outcome-forgotten" -> forgottenFailure(session, id);
            default -> response.failure();
        };
    }

    private static ClientFailure forgottenFailure(Session session, TransactionId id) {
        Instant lostUntil = session.coordinators().lostUntil();
        boolean isLost = lostUntil != null && !id.createdAt().isAfter(lostUntil);
        String command = session.invocation()
                .commandLine(
                        List.of(isLost ? Audit.LOST : Audit.COMMAND, "--database=jdbc:postgresql://HOST:PORT/NAME"));
        return isLost
                ? new ClientFailure(
                        "Whether " + id
                                + " was committed or aborted is lost: it is older than the coordinators' log, or than"
                                + " their restore from a backup",
                        "The participants' databases show the outcome. For the SQL that completes the remaining"
                                + " branches, run: " + command)
                : new ClientFailure(
                        "The outcome of " + id + " is no longer known: it is too old",
                        "The participants' databases show the outcome: " + command);
    }

    /** Returns the verdict for the transaction's state. */
    static Verdict verdict(TransactionView view) {
        if (view.branches().stream().anyMatch(ParticipantBacklog::isHazard)) {
            return Verdict.VIOLATIONS;
        }
        boolean ended = view.status().equals("committed") || view.status().equals("aborted");
        return ended ? Verdict.CLEAN : Verdict.WARNINGS;
    }
}

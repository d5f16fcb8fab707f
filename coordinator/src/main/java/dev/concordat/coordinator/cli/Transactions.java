package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.Audit;
import dev.concordat.coordinator.cli.audit.judgement.Verdict;
import dev.concordat.coordinator.cli.client.Answer;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.TransactionReader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.time.Instant;
import java.util.List;

/** Parses and looks up the transactions named on the command line. */
final class Transactions {

    private Transactions() {}

    /**
     * Parses a transaction id.
     *
     * @throws ClientFailure if it is malformed
     */
    static TransactionId id(String text) {
        try {
            return TransactionId.parse(text);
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
        return known(session, id, session.transactions().transaction(id));
    }

    /** Returns the transaction in a response, or throws a failure that explains to an operator why there is none. */
    static TransactionView known(Session session, TransactionId id, Answer answer) {
        if (!answer.isProblem()) {
            return TransactionReader.view(answer.body());
        }
        throw missing(session, id, answer);
    }

    /** Explains why a response has no transaction. */
    static ClientFailure missing(Session session, TransactionId id, Answer answer) {
        return switch (answer.slug()) {
            case "transaction-unknown" ->
                new ClientFailure(
                        "No coordinator knows the transaction " + id,
                        "It was never decided: if a branch of it is prepared, it is aborted when it times out, or now by"
                                + " the command abort. If it is of another cluster, name that by --coordinator");
            case "outcome-forgotten" -> forgotten(session, id);
            default -> answer.failure();
        };
    }

    private static ClientFailure forgotten(Session session, TransactionId id) {
        Instant lostUntil = session.coordinators().lostUntil();
        boolean isLost = lostUntil != null && !id.createdAt().isAfter(lostUntil);
        String ask = session.invocation()
                .of(List.of(isLost ? Audit.LOST : Audit.COMMAND, "--database=jdbc:postgresql://HOST:PORT/NAME"));
        return isLost
                ? new ClientFailure(
                        "Whether " + id
                                + " was committed or aborted is lost: the coordinators were restored from a backup"
                                + " that does not hold its decision",
                        "The participants' databases show the outcome. For the SQL that completes the remaining"
                                + " branches, run: " + ask)
                : new ClientFailure(
                        "The outcome of " + id + " is no longer known: it is too old",
                        "The participants' databases show the outcome: " + ask);
    }

    /** Returns the verdict for the transaction's state. */
    static Verdict verdict(TransactionView view) {
        if (view.branches().stream().anyMatch(Waiting::isHazard)) {
            return Verdict.VIOLATIONS;
        }
        boolean ended = view.status().equals("committed") || view.status().equals("aborted");
        return ended ? Verdict.CLEAN : Verdict.WARNINGS;
    }
}

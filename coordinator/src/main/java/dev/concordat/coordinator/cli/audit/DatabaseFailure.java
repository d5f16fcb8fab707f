package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.client.ClientFailure;
import java.sql.SQLException;

/** Maps a database error to a message with a fix, based on its SQLSTATE. */
final class DatabaseFailure {

    static final String TOO_SLOW = "It took longer than 30 s: choose a shorter --since, or a time with less load";

    private DatabaseFailure() {}

    static ClientFailure of(DatabaseUrl url, SQLException e) {
        String state = e.getSQLState() == null ? "" : e.getSQLState();
        String message = e.getMessage() == null ? e.toString() : e.getMessage();
        return new ClientFailure(
                "The database " + url.redacted() + " cannot be read: "
                        + message.lines().findFirst().orElse(state).replaceAll("[.\\s]+$", ""),
                url.product().remedy(e).orElseGet(() -> remedy(state)));
    }

    private static String remedy(String state) {
        return state.startsWith("08")
                ? "Start the database or fix the network connection; the audit needs every database"
                : "Fix that and try again";
    }
}

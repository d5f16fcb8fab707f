package dev.concordat.coordinator.cli.audit;

import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Secrets;
import java.sql.SQLException;

/** Maps a database error to a message with a fix, based on its SQLSTATE. */
final class DatabaseFailure {

    private DatabaseFailure() {}

    static ClientFailure of(DatabaseUrl url, SQLException e) {
        String state = e.getSQLState() == null ? "" : e.getSQLState();
        String message = e.getMessage() == null ? e.toString() : e.getMessage();
        return new ClientFailure(
                "The database " + url.shown() + " cannot be read: "
                        + message.lines().findFirst().orElse(state).replaceAll("[.\\s]+$", ""),
                remedy(state));
    }

    private static String remedy(String state) {
        if (state.startsWith("28") || state.equals("08004")) {
            return "Name the role by --user, and put its password into the environment as " + Secrets.PASSWORD
                    + " or into ~/.pgpass";
        }
        if (state.startsWith("08")) {
            return "Start the database or fix the network connection; the audit needs every database";
        }
        return switch (state) {
            case "3D000" -> "Name an existing database";
            case "42501" -> "Grant it: GRANT SELECT ON concordat_fence TO the role";
            case "57014" -> "It took longer than 30 s: choose a shorter --since, or a time with less load";
            default -> "Fix that and try again";
        };
    }
}

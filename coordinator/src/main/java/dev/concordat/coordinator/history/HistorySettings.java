package dev.concordat.coordinator.history;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The history's database connection and retention period.
 *
 * @param cluster the cluster that the history belongs to
 * @param url JDBC URL; may contain a password
 * @param password supplies the password for each new connection
 * @param retention how long a transaction is kept after it ends
 * @param actionsFile this node's file for operator actions that are not in the history yet
 */
public record HistorySettings(
        String cluster,
        String url,
        @Nullable String username,
        Supplier<@Nullable String> password,
        Duration retention,
        Path actionsFile) {

    @Override
    public String toString() {
        return "HistorySettings[secrets not shown]";
    }
}

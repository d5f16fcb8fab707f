package dev.concordat.verification.reads;

import static dev.concordat.verification.site.SharedServers.execute;
import static dev.concordat.verification.site.SharedServers.query;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.Database;
import java.util.List;

/** Sets up the tables that a consistent read must be able to query at its first attempt. */
final class Schemas {

    private static final String SECOND = "select current_timestamp(0)";

    private Schemas() {}

    /** Runs the DDL and waits for the server's next second. Until then, a busy MariaDB server fails a read of the tables. */
    static void migrate(Database database, String... statements) {
        execute(database, statements);
        List<String> changed = query(database, SECOND);
        await().until(() -> !query(database, SECOND).equals(changed));
    }
}

package dev.concordat.verification.pools.sessions;

import dev.concordat.verification.pools.Server;
import dev.concordat.verification.support.MySqlServer;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/**
 * Where a program runs.
 *
 * @param choice how the stack chooses the first tenant; null for a bare pool
 */
record Setup(Service service, Stack stack, @Nullable Step choice) {

    /** The settings of a service. {@code declares} is whether {@link Variable#TENANT} is in its session settings. */
    record Service(Server server, boolean declares) {}

    boolean isPostgres() {
        return service.server() == Server.POSTGRESQL;
    }

    /** Whether the driver is MySQL's, which enforces the read-only mode itself. */
    boolean usesConnectorJ() {
        return !isPostgres() && !MySqlServer.shared().isMariaDb();
    }

    int defaultIsolation() {
        return isPostgres() ? Connection.TRANSACTION_READ_COMMITTED : Connection.TRANSACTION_REPEATABLE_READ;
    }

    boolean chooses(Variable variable) {
        return choice != null && choice.variable() == variable;
    }

    /** Whether the step is the one of {@code setSchema} and {@code setCatalog} that the driver does not ignore. */
    boolean isSchemaSetter(Step step) {
        return step.action() == (isPostgres() ? Action.SET_SCHEMA : Action.SET_CATALOG);
    }
}

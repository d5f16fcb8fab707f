package dev.concordat.verification.chaos.process;

import dev.concordat.verification.support.LocalMySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalInt;

/** A MariaDB server, as a {@link Program}. */
record MariaDbProgram(LocalMySql server) implements Program {

    @Override
    public void start() {
        server.restart();
    }

    @Override
    public void kill() {
        server.crash();
    }

    @Override
    public boolean isAlive() {
        return server.isAlive();
    }

    @Override
    public boolean isReady() {
        try (Connection connection = server.admin().connect()) {
            return connection.isValid(2);
        } catch (SQLException e) {
            return false;
        }
    }

    @Override
    public List<Long> pids() {
        return List.of(server.process().pid());
    }

    @Override
    public OptionalInt exitCode() {
        return OptionalInt.empty();
    }
}

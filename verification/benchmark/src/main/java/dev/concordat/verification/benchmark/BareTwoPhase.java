package dev.concordat.verification.benchmark;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicLong;

/** The baseline subject: the minimum work of two-phase commit, written directly on JDBC and without recovery. */
final class BareTwoPhase implements Subject {

    private final HikariDataSource first;
    private final HikariDataSource second;
    private final boolean xa;
    private final FileChannel log;
    private final AtomicLong number = new AtomicLong();

    BareTwoPhase(Database first, Database second, Path log) {
        this.first = Pools.of(first);
        this.second = Pools.of(second);
        this.xa = Accounts.isOnMariaDb(first);
        try {
            this.log = FileChannel.open(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void transfer(int from, int to) throws SQLException, IOException {
        String name = "bare-" + number.incrementAndGet();
        try (Connection one = first.getConnection();
                Connection other = second.getConnection()) {
            prepare(one, from, -1, name + "-1");
            prepare(other, to, 1, name + "-2");
            log.write(ByteBuffer.wrap((name + "\n").getBytes(StandardCharsets.US_ASCII)));
            log.force(false);
            String commit = xa ? "xa commit '" : "commit prepared '";
            execute(one, commit + name + "-1'");
            execute(other, commit + name + "-2'");
        }
    }

    private void prepare(Connection connection, int account, int amount, String name) throws SQLException {
        if (xa) {
            execute(connection, "xa start '" + name + "'");
            Accounts.updateBalance(connection, account, amount);
            execute(connection, "xa end '" + name + "'");
            execute(connection, "xa prepare '" + name + "'");
            return;
        }
        connection.setAutoCommit(false);
        Accounts.updateBalance(connection, account, amount);
        execute(connection, "prepare transaction '" + name + "'");
        connection.setAutoCommit(true);
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() {
        first.close();
        second.close();
        try {
            log.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

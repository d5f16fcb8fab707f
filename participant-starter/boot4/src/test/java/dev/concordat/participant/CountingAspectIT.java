package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.NotesApplication;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.VotingRounds;
import dev.concordat.verification.support.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.aspectj.lang.annotation.AfterReturning;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests that a pool behind an aspect behaves like a bare one only if the application states that the aspect sets nothing. */
@Tag("slow")
class CountingAspectIT {

    @Aspect
    static class Borrowings {
        volatile boolean seen;

        @AfterReturning("execution(* javax.sql.DataSource.getConnection(..))")
        void record() {
            seen = true;
        }
    }

    @Import({NotesApplication.class, Borrowings.class})
    static class Application {}

    @Aspect
    static class Schemas {
        volatile String current = "public";

        @AfterReturning(pointcut = "execution(* javax.sql.DataSource.getConnection(..))", returning = "connection")
        void choose(Connection connection) throws SQLException {
            connection.setSchema(current);
        }
    }

    @Import({NotesApplication.class, Schemas.class})
    static class Tenants {}

    @Test
    void aspectMayChooseASchemaIfUndeclaredSettingsAreAllowed() throws Exception {
        try (StubCoordinator coordinator = new StubCoordinator();
                RunningNotes bank = RunningNotes.start(
                        Tenants.class,
                        PostgresServer.shared().createDatabase(),
                        "bank",
                        coordinator,
                        "concordat.participant.undeclared-session-settings=allow")) {
            coordinator.respondWith(new VotingRounds(Map.of("bank", bank)));
            bank.execute("create schema other; create table other.note (like note)");

            bank.bean(Journeys.class).run(() -> {
                bank.bean(Notes.class).write("first");
                bank.bean(Schemas.class).current = "other";
                bank.bean(Notes.class).write("second");
            });
            bank.commitPrepared();

            assertThat(bank.notes()).containsExactly("first");
            assertThat(bank.query("select text from other.note")).containsExactly("second");
        }
    }

    @Test
    void laterWorkNeedsNoSecondConnectionAndACallbackGetsTheLock() throws Exception {
        List<Boolean> releases = new CopyOnWriteArrayList<>();
        try (StubCoordinator coordinator = new StubCoordinator();
                RunningNotes bank = RunningNotes.start(
                        Application.class,
                        PostgresServer.shared().createDatabase(),
                        "bank",
                        coordinator,
                        "concordat.participant.undeclared-session-settings=none",
                        "spring.datasource.hikari.maximum-pool-size=4",
                        "spring.datasource.hikari.connection-timeout=2000")) {
            coordinator.respondWith(new VotingRounds(Map.of("bank", bank)));
            JdbcTemplate jdbc = bank.bean(JdbcTemplate.class);
            HikariDataSource pool = bank.bean(DataSource.class).unwrap(HikariDataSource.class);

            bank.bean(Journeys.class).run(() -> {
                bank.bean(Notes.class).write("first");
                try (Connection second = pool.getConnection();
                        Connection third = pool.getConnection();
                        Connection fourth = pool.getConnection()) {
                    bank.bean(Notes.class).write("second");
                }
            });
            bank.bean(Journeys.class).runInBoth(() -> {
                jdbc.execute("select pg_advisory_lock(7)");
                bank.bean(Notes.class).write("locked");
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        releases.add(jdbc.queryForObject("select pg_advisory_unlock(7)", Boolean.class));
                    }
                });
            });
            bank.commitPrepared();

            assertThat(bank.bean(Borrowings.class).seen).isTrue();
            assertThat(bank.notes()).containsExactly("first", "locked", "second");
            assertThat(releases).containsExactly(true);
        }
    }
}

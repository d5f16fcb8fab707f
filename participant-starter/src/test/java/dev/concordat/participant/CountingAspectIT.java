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
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.aspectj.lang.annotation.AfterReturning;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests that a pool behind an aspect behaves like a bare one if the application states that the aspect sets nothing. */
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

    @Test
    void laterWorkNeedsNoSecondConnectionAndACallbackGetsTheLock() throws Exception {
        List<Boolean> releases = new CopyOnWriteArrayList<>();
        try (StubCoordinator coordinator = new StubCoordinator();
                RunningNotes bank = RunningNotes.start(
                        Application.class,
                        PostgresServer.shared().createDatabase(),
                        "bank",
                        coordinator,
                        "concordat.participant.undeclared-session-settings=allow",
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

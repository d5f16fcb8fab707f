package dev.concordat.participant.statements;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs a second request while the first one's transaction is undecided. */
final class Race {

    private final StatementsService service;
    private final JdbcTemplate observer;

    Race(StatementsService service) {
        this.service = service;
        this.observer = service.plain("main");
    }

    /** Runs the request, and the commit as soon as the request waits for a row or has ended. Returns the request's failure. */
    Optional<Throwable> commitDuringWait(Runnable commit, StatementsService.Work request) throws InterruptedException {
        FutureTask<Boolean> second = start(request);
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(25))
                .until(() -> second.isDone() || isWaitingForARow());
        commit.run();
        try {
            second.get();
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.ofNullable(e.getCause());
        }
    }

    /** InnoDB's list of transactions is not refreshed while it is polled, but this counter is. */
    private boolean isWaitingForARow() {
        String count = service.postgres
                ? "select count(*) as value from pg_locks where not granted"
                : "show global status like 'Innodb_row_lock_current_waits'";
        return Boolean.TRUE.equals(observer.query(count, rows -> rows.next() && rows.getInt("value") > 0));
    }

    /** Runs the work to its end on a thread that has none of this one's transactions. */
    static void elsewhere(StatementsService.Work work) {
        try {
            start(work).get();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static FutureTask<Boolean> start(StatementsService.Work work) {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            work.run();
            return true;
        });
        Thread.ofPlatform().inheritInheritableThreadLocals(false).start(task);
        return task;
    }

    /** Whether the failure is the guard's refusal. */
    static boolean isRefusal(Throwable failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof SQLException refusal
                        && "40001".equals(refusal.getSQLState())
                        && String.valueOf(refusal.getMessage()).contains("@LastWriterWins"));
    }

    static void assertRefused(Optional<Throwable> failure) {
        assertThat(failure).as("the second request's failure").isPresent();
        assertThat(failure.orElseThrow()).matches(Race::isRefusal, "is the guard's refusal");
    }
}

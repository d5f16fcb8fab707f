package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.InitialStates;
import dev.concordat.coordinator.log.LogRefusedException;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class LogAccessTest {

    private static final Command COMMAND = new Command.AdvanceTime();
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final RuntimeFixture fixture = new RuntimeFixture();
    private final AtomicInteger attempts = new AtomicInteger();

    @AfterEach
    void clearInterrupt() {
        boolean unused = Thread.interrupted();
    }

    private LogAccess over(CompletableFuture<Reply> response, Duration timeout) {
        return new LogAccess(
                fixture.log,
                command -> {
                    attempts.incrementAndGet();
                    return response;
                },
                timeout);
    }

    @Test
    @Tag("slow")
    void retriesWithPausesUntilTheTimeoutWithoutALeader() {
        UnavailableException refused = new UnavailableException("no leader", null);
        LogAccess access = over(CompletableFuture.failedFuture(refused), TIMEOUT);

        assertThatThrownBy(() -> access.apply(COMMAND)).isSameAs(refused);

        assertThat(attempts).as("after 20, 40, 80, 160, 200 ms").hasValueBetween(2, 7);
    }

    /** This lets the commands share an entry. */
    @Test
    void submitsAllCommandsBeforeWaitingForAny() {
        CompletableFuture<Reply> response = new CompletableFuture<>();
        LogAccess access = over(response, TIMEOUT);

        PendingCall<Reply> first = access.begin(COMMAND);
        PendingCall<Reply> second = access.begin(COMMAND);
        assertThat(attempts).hasValue(2);

        response.complete(new Reply.NoResult());
        assertThat(first.awaitFirstEntry()).isSameAs(second.await());
        assertThat(attempts).as("what was begun is not asked for again").hasValue(2);
    }

    @Test
    void keepsTheInterruptFlagWhenInterruptedWaitingForTheLog() {
        LogAccess access = over(new CompletableFuture<>(), TIMEOUT);
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> access.apply(COMMAND)).isInstanceOf(IndeterminateException.class);

        assertThat(Thread.currentThread().isInterrupted()).isTrue();
    }

    @Test
    void keepsTheInterruptFlagWhenInterruptedBetweenAttempts() {
        LogAccess access = new LogAccess(
                fixture.log,
                command -> {
                    Thread.currentThread().interrupt();
                    return completed(CompletableFuture.failedFuture(new UnavailableException("no leader", null)));
                },
                TIMEOUT);

        assertThatThrownBy(() -> access.apply(COMMAND)).isInstanceOf(IndeterminateException.class);

        assertThat(Thread.currentThread().isInterrupted()).isTrue();
    }

    /** Reading a completed future does not check the interrupt flag. */
    private static CompletableFuture<Reply> completed(CompletableFuture<Reply> done) {
        assertThat(done).isDone();
        return done;
    }

    @Test
    void readThatTimesOutIsUnavailable() {
        LogAccess access = new LogAccess(new UnresponsiveLog(), fixture.proposer, Duration.ofMillis(20));

        assertThatThrownBy(access::read).isInstanceOf(UnavailableException.class);
    }

    static List<RuntimeException> known() {
        return List.of(
                new UnavailableException("no leader", null),
                new OverloadedException("too much"),
                new InsufficientSpaceException("full"),
                new IndeterminateException("open", null));
    }

    @ParameterizedTest
    @MethodSource("known")
    void passesKnownExceptionsThroughUnchanged(RuntimeException thrown) {
        assertThat(LogAccess.translate(thrown)).isSameAs(thrown);
    }

    @Test
    void translatesLogExceptions() {
        assertThat(LogAccess.translate(new LogRefusedException(LogRefusedException.Reason.OVERLOADED, "too much")))
                .isInstanceOf(OverloadedException.class);
        assertThat(LogAccess.translate(new IllegalStateException("broken"))).isInstanceOf(IndeterminateException.class);
    }

    /** A log whose reads never complete. */
    private static final class UnresponsiveLog implements ReplicatedLog {

        @Override
        public CompletableFuture<List<Reply>> append(List<Command> commands) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<CoordinatorState> read() {
            return new CompletableFuture<>();
        }

        @Override
        public CoordinatorState applied() {
            return InitialStates.atFloor();
        }

        @Override
        public LogStatus status() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long takeSnapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}

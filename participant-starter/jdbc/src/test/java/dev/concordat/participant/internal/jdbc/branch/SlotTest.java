package dev.concordat.participant.internal.jdbc.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.jdbc.dialect.NoSlotException;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the lifecycle of one slot, from before its branch begins until the prepared transaction ends. */
@Timeout(60)
class SlotTest {

    private static final TransactionId ID = TransactionId.of(1, new byte[10]);
    private static final BranchKey KEY = new BranchKey(ID, new BranchId("1"));
    private static final String GID = "ours";
    private static final Duration LONG = Duration.ofSeconds(40);
    private static final Duration WAIT_LIMIT = Duration.ofSeconds(15);

    private final DatabaseIdentity identity = new DatabaseIdentity("server", 1, 0);
    private final SlotAllocator gate = new SlotAllocator(new SlotAllocator.Limits(0, LONG, Duration.ofSeconds(5), 50));

    @BeforeEach
    void givenFiveSlots() {
        scan(gate, identity, 5);
    }

    private static void scan(SlotAllocator gate, DatabaseIdentity database, int slots, String... prepared) {
        gate.scan(database, () -> new DatabaseStatus(slots, List.of(prepared), List.of(), 0));
    }

    private SlotAllocator.Slot claim() {
        return gate.claim(identity, ID, 0, LONG);
    }

    private boolean isQuiet() {
        return gate.isIdle(identity);
    }

    @Test
    void slotIsHeldUntilThePreparedTransactionEnds() throws SQLException {
        assertThat(isQuiet()).isTrue();
        SlotAllocator.Slot slot = claim();
        assertThat(isQuiet()).isFalse();

        slot.prepare(KEY, GID, () -> {});
        slot.markPrepared();
        slot.onEnd();
        assertThat(isQuiet()).as("it is prepared").isFalse();

        gate.onCompleted(identity, GID, true);
        assertThat(isQuiet()).isTrue();
    }

    @Test
    void unpreparedBranchReleasesItsSlotOnce() throws SQLException {
        SlotAllocator.Slot slot = claim();
        SQLException failed = new SQLException("no", "23505");
        assertThatThrownBy(() -> slot.prepare(KEY, GID, () -> {
                    throw failed;
                }))
                .isSameAs(failed);

        slot.onEnd();
        slot.onEnd();
        slot.markPrepared();

        assertThat(isQuiet()).isTrue();
    }

    @Test
    void slotIsNotMarkedPreparedWithoutAPrepareAttempt() {
        SlotAllocator.Slot slot = claim();

        slot.markPrepared();

        assertThat(isQuiet()).isFalse();
        slot.onEnd();
        assertThat(isQuiet()).isTrue();
    }

    @Test
    void serversOutOfSlotsErrorIsTrusted() {
        SlotAllocator.Slot slot = claim();

        assertThatThrownBy(() -> slot.prepare(KEY, GID, () -> {
                    throw new NoSlotException(
                            new SQLException("maximum number of prepared transactions reached", "53200"));
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("raise max_prepared_transactions");

        assertThat(gate.hasFreeSlot(identity)).isFalse();
    }

    @Test
    void waitIsLimitedByTheTransactionTimeout() {
        scan(gate, identity, 1, "somebody's");
        long begin = System.nanoTime();

        assertThatThrownBy(() -> gate.claim(identity, ID, 0, Duration.ofMillis(1)))
                .hasMessageContaining("is low on slots for prepared transactions");

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(WAIT_LIMIT);
    }

    @Test
    void callThatMayUseAnotherServerDoesNotWait() {
        DatabaseIdentity free = new DatabaseIdentity("free", 1, 0);
        scan(gate, identity, 1, "somebody's");
        scan(gate, free, 1);
        long begin = System.nanoTime();

        assertThat(gate.refusal(List.of(identity, free), 0)).isNull();

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(WAIT_LIMIT);
    }

    @Test
    void interruptedWaiterGetsNoSlot() {
        scan(gate, identity, 1, "somebody's");
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> gate.claim(identity, ID, 0, LONG)).isInstanceOf(BranchRefusedException.class);

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void failedCheckDoesNotBlockTheNext() {
        assertThatThrownBy(() -> gate.scan(identity, () -> {
                    throw new IllegalStateException("away");
                }))
                .hasMessage("away");

        scan(gate, identity, 1, "somebody's");

        assertThat(gate.hasFreeSlot(identity)).isFalse();
    }

    @Test
    void oneCheckSufficesForAWaiter() throws Exception {
        scan(gate, identity, 1, "somebody's");
        CompletableFuture<@Nullable String> call =
                CompletableFuture.supplyAsync(() -> gate.refusal(List.of(identity), 0));
        gate.awaitShortage();
        AtomicInteger checks = new AtomicInteger();

        gate.scanIfContended(identity, () -> {
            checks.incrementAndGet();
            return new DatabaseStatus(2, List.of("somebody's"), List.of(), 0);
        });

        assertThat(checks).hasValue(1);
        assertThat(call.get()).isNull();
    }

    @Test
    void noWakeUpWithoutWaiters() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(gate::awaitShortage).isInstanceOf(InterruptedException.class);
    }
}

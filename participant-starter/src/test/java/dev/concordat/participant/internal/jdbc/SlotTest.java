package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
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
    private static final Duration SOON = Duration.ofSeconds(15);

    private final DatabaseIdentity here = new DatabaseIdentity("server", 1);
    private final SlotGate gate = new SlotGate(new SlotGate.Bounds(0, LONG, Duration.ofSeconds(5)));

    @BeforeEach
    void thereAreFive() {
        look(gate, here, 5);
    }

    private static void look(SlotGate gate, DatabaseIdentity database, int slots, String... prepared) {
        gate.look(database, () -> List.of(prepared), gids -> new SlotGate.Seen(slots, gids));
    }

    private SlotGate.Slot claim() {
        return gate.claim(here, ID, 0, LONG);
    }

    private boolean isQuiet() {
        return gate.isQuiet(here);
    }

    @Test
    void slotIsHeldUntilThePreparedTransactionEnds() throws SQLException {
        assertThat(isQuiet()).isTrue();
        SlotGate.Slot slot = claim();
        assertThat(isQuiet()).isFalse();

        slot.prepare(KEY, GID, () -> {});
        slot.isPrepared();
        slot.isOver();
        assertThat(isQuiet()).as("it is prepared").isFalse();

        gate.ended(here, GID, true);
        assertThat(isQuiet()).isTrue();
    }

    @Test
    void unpreparedBranchReleasesItsSlotOnce() throws SQLException {
        SlotGate.Slot slot = claim();
        SQLException failed = new SQLException("no", "23505");
        assertThatThrownBy(() -> slot.prepare(KEY, GID, () -> {
                    throw failed;
                }))
                .isSameAs(failed);

        slot.isOver();
        slot.isOver();
        slot.isPrepared();

        assertThat(isQuiet()).isTrue();
    }

    @Test
    void slotIsNotMarkedPreparedWithoutAPrepareAttempt() {
        SlotGate.Slot slot = claim();

        slot.isPrepared();

        assertThat(isQuiet()).isFalse();
        slot.isOver();
        assertThat(isQuiet()).isTrue();
    }

    @Test
    void serversOutOfSlotsErrorIsTrusted() {
        SlotGate.Slot slot = claim();

        assertThatThrownBy(() -> slot.prepare(KEY, GID, () -> {
                    throw new NoSlotException(
                            new SQLException("maximum number of prepared transactions reached", "53200"));
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("raise max_prepared_transactions");

        assertThat(gate.admits(here)).isFalse();
    }

    @Test
    void waitIsLimitedByTheTransactionTimeout() {
        look(gate, here, 1, "somebody's");
        long begin = System.nanoTime();

        assertThatThrownBy(() -> gate.claim(here, ID, 0, Duration.ofMillis(1)))
                .hasMessageContaining("is low on slots for prepared transactions");

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(SOON);
    }

    @Test
    void callThatMayUseAnotherServerDoesNotWait() {
        DatabaseIdentity free = new DatabaseIdentity("free", 1);
        look(gate, here, 1, "somebody's");
        look(gate, free, 1);
        long begin = System.nanoTime();

        assertThat(gate.refusal(List.of(here, free), 0)).isNull();

        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(SOON);
    }

    @Test
    void interruptedWaiterGetsNoSlot() {
        look(gate, here, 1, "somebody's");
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> gate.claim(here, ID, 0, LONG)).isInstanceOf(BranchRefusedException.class);

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void failedCheckDoesNotBlockTheNext() {
        assertThatThrownBy(() -> gate.look(
                        here,
                        () -> {
                            throw new IllegalStateException("away");
                        },
                        never -> new SlotGate.Seen(0, List.of())))
                .hasMessage("away");

        look(gate, here, 1, "somebody's");

        assertThat(gate.admits(here)).isFalse();
    }

    @Test
    void oneCheckSufficesForAWaiter() throws Exception {
        look(gate, here, 1, "somebody's");
        CompletableFuture<@Nullable String> call = CompletableFuture.supplyAsync(() -> gate.refusal(List.of(here), 0));
        gate.awaitShortage();
        AtomicInteger looks = new AtomicInteger();

        gate.glance(here, () -> {
            looks.incrementAndGet();
            return new SlotGate.Seen(2, List.of("somebody's"));
        });

        assertThat(looks).hasValue(1);
        assertThat(call.get()).isNull();
    }

    @Test
    void noWakeUpWithoutWaiters() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(gate::awaitShortage).isInstanceOf(InterruptedException.class);
    }
}

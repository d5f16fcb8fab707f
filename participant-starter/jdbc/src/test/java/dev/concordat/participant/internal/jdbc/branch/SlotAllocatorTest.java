package dev.concordat.participant.internal.jdbc.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the slot gate with databases on two servers, each with its own slots. */
class SlotAllocatorTest {

    private static final Duration LONGEST = Duration.ofMillis(400);
    private static final TransactionId ID = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");

    private final DatabaseIdentity full = new DatabaseIdentity("full", 1, 0);
    private final DatabaseIdentity sameServer = new DatabaseIdentity("full", 2, 0);
    private final DatabaseIdentity free = new DatabaseIdentity("free", 1, 0);
    private final SlotAllocator gate =
            new SlotAllocator(new SlotAllocator.Limits(0, LONGEST, Duration.ofSeconds(5), 50));

    private void scan(DatabaseIdentity database, String... prepared) {
        gate.scan(database, () -> new DatabaseStatus(1, List.of(prepared), List.of(), 0));
    }

    private Duration refusal(boolean refused, DatabaseIdentity... databases) {
        long begin = System.nanoTime();
        assertThat(gate.refusal(List.of(databases), 0) != null).isEqualTo(refused);
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    @Test
    void branchThatEndsOnOneServerFreesNoSlotOnAnother() {
        scan(full, "somebody's");
        scan(free);

        gate.onCompleted(free, "ours", true);
        assertThat(gate.hasFreeSlot(full)).isFalse();

        gate.onCompleted(sameServer, "ours", true);
        assertThat(gate.hasFreeSlot(full)).isTrue();
    }

    @Test
    void fullServerDoesNotDelayACallThatMayUseAnother() {
        scan(full, "somebody's");
        scan(free);

        assertThat(refusal(false, full, free)).isLessThan(LONGEST);
        assertThat(refusal(true, full, sameServer)).isBetween(LONGEST, LONGEST.multipliedBy(2));
    }

    /** Another instance has finished a branch that this one prepared. */
    @Test
    void waitingCallIsAdmittedByACheckThatItTriggers() throws Exception {
        SlotAllocator longTimeout =
                new SlotAllocator(new SlotAllocator.Limits(0, Duration.ofMinutes(1), Duration.ofSeconds(5), 50));
        longTimeout.scan(full, () -> new DatabaseStatus(1, List.of("somebody's"), List.of(), 0));
        CompletableFuture<@Nullable String> call =
                CompletableFuture.supplyAsync(() -> longTimeout.refusal(List.of(full), 0));

        longTimeout.awaitShortage();
        longTimeout.scanIfContended(free, () -> {
            throw new AssertionError("nobody waits there");
        });
        await().atMost(Duration.ofSeconds(10)).until(() -> {
            longTimeout.scanIfContended(full, () -> new DatabaseStatus(2, List.of("somebody's"), List.of(), 0));
            return call.isDone();
        });

        assertThat(call.get()).isNull();
    }

    /** The calls that free slots need threads too. */
    @Test
    void callIsRejectedImmediatelyWhenTooManyWait() throws Exception {
        SlotAllocator narrow =
                new SlotAllocator(new SlotAllocator.Limits(0, Duration.ofSeconds(20), Duration.ofSeconds(5), 1));
        narrow.scan(full, () -> new DatabaseStatus(1, List.of("somebody's"), List.of(), 0));
        CompletableFuture<@Nullable String> waiting =
                CompletableFuture.supplyAsync(() -> narrow.refusal(List.of(full), 0));
        narrow.awaitShortage();

        long begin = System.nanoTime();
        assertThat(narrow.refusal(List.of(full), 0)).isNotNull();
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(10));

        narrow.onCompleted(full, "somebody's", true);
        assertThat(waiting.get()).isNull();
    }

    @Test
    void rejectedCallClaimsNoSlot() {
        scan(free);
        SlotAllocator.Slot slot = gate.claim(free, ID, 0, Duration.ofMinutes(1));

        assertThatThrownBy(() -> gate.claim(free, ID, 0, Duration.ofMillis(1)))
                .isInstanceOf(BranchRefusedException.class);

        slot.releaseIfUnassigned();
        assertThat(gate.hasFreeSlot(free)).isTrue();
    }
}

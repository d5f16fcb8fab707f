package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the slot gate with databases on two servers, each with its own slots. */
class SlotGateTest {

    private static final Duration LONGEST = Duration.ofMillis(400);
    private static final TransactionId ID = TransactionId.parse("01JD7V9K2M3N4P5Q6R7S8T9VWX");

    private final DatabaseIdentity full = new DatabaseIdentity("full", 1);
    private final DatabaseIdentity sameServer = new DatabaseIdentity("full", 2);
    private final DatabaseIdentity free = new DatabaseIdentity("free", 1);
    private final SlotGate gate = new SlotGate(new SlotGate.Bounds(0, LONGEST, Duration.ofSeconds(5)));

    private void look(DatabaseIdentity database, String... prepared) {
        gate.look(database, () -> List.of(prepared), gids -> new SlotGate.Seen(1, gids));
    }

    private Duration refusal(boolean refused, DatabaseIdentity... databases) {
        long begin = System.nanoTime();
        assertThat(gate.refusal(List.of(databases), 0) != null).isEqualTo(refused);
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    @Test
    void branchThatEndsOnOneServerFreesNoSlotOnAnother() {
        look(full, "somebody's");
        look(free);

        gate.ended(free, "ours", true);
        assertThat(gate.admits(full)).isFalse();

        gate.ended(sameServer, "ours", true);
        assertThat(gate.admits(full)).isTrue();
    }

    @Test
    void fullServerDoesNotDelayACallThatMayUseAnother() {
        look(full, "somebody's");
        look(free);

        assertThat(refusal(false, full, free)).isLessThan(LONGEST);
        assertThat(refusal(true, full, sameServer)).isBetween(LONGEST, LONGEST.multipliedBy(2));
    }

    /** Another instance has finished a branch that this one prepared. */
    @Test
    void waitingCallIsAdmittedByACheckThatItTriggers() throws Exception {
        SlotGate patient = new SlotGate(new SlotGate.Bounds(0, Duration.ofMinutes(1), Duration.ofSeconds(5)));
        patient.look(full, () -> List.of("somebody's"), gids -> new SlotGate.Seen(1, gids));
        CompletableFuture<@Nullable String> call =
                CompletableFuture.supplyAsync(() -> patient.refusal(List.of(full), 0));

        patient.awaitShortage();
        patient.glance(free, () -> {
            throw new AssertionError("nobody waits there");
        });
        await().atMost(Duration.ofSeconds(10)).until(() -> {
            patient.glance(full, () -> new SlotGate.Seen(2, List.of("somebody's")));
            return call.isDone();
        });

        assertThat(call.get()).isNull();
    }

    /** The calls that free slots need threads too. */
    @Test
    void callIsRejectedImmediatelyWhenTooManyWait() throws Exception {
        SlotGate narrow = new SlotGate(new SlotGate.Bounds(0, Duration.ofSeconds(20), Duration.ofSeconds(5), 1));
        narrow.look(full, () -> List.of("somebody's"), gids -> new SlotGate.Seen(1, gids));
        CompletableFuture<@Nullable String> waiting =
                CompletableFuture.supplyAsync(() -> narrow.refusal(List.of(full), 0));
        narrow.awaitShortage();

        long begin = System.nanoTime();
        assertThat(narrow.refusal(List.of(full), 0)).isNotNull();
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(10));

        narrow.ended(full, "somebody's", true);
        assertThat(waiting.get()).isNull();
    }

    @Test
    void rejectedCallClaimsNoSlot() {
        look(free);
        SlotGate.Slot slot = gate.claim(free, ID, 0, Duration.ofMinutes(1));

        assertThatThrownBy(() -> gate.claim(free, ID, 0, Duration.ofMillis(1)))
                .isInstanceOf(BranchRefusedException.class);

        slot.giveBack();
        assertThat(gate.admits(free)).isTrue();
    }
}

package dev.concordat.coordinator.lra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.dispatch.BackOff;
import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.FakeLog;
import dev.concordat.coordinator.log.InitialStates;
import dev.concordat.coordinator.runtime.LogAccess;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the store and the runner while entries are duplicated, calls are lost, nodes race and leaders die. */
class LraFaultsTest {

    private final AtomicLong millis = new AtomicLong(1_790_000_000_000L);
    private final InstantSource clock = () -> Instant.ofEpochMilli(millis.get());
    private final FakeLog log = new FakeLog(clock);
    private final Random random = new Random();
    private final List<Command> proposed = new ArrayList<>();
    private final List<String> compensated = new ArrayList<>();
    private final Queue<Runnable> beforeAppend = new ArrayDeque<>();
    private final Queue<Runnable> afterAppend = new ArrayDeque<>();
    private final LraStore store =
            new LraStore(new LogAccess(log, this::append, Duration.ofMinutes(1)), clock, new NodeVitals());

    private static final class LeaderDied extends RuntimeException {}

    @BeforeEach
    void startAtTheFloor() {
        log.install(InitialStates.atFloor());
    }

    @Test
    @Tag("slow")
    void compensatesEachParticipantWithAStatusLinkOnceInReverseOrder() {
        CallbackRunner runner = new CallbackRunner(
                store, this::unreliableCall, new BackOff(Duration.ofSeconds(1), Duration.ofSeconds(1), random), clock);
        for (int seed = 0; seed < 200; seed++) {
            random.setSeed(seed);
            compensated.clear();
            proposed.clear();
            String top = start();
            String child = LraIds.next(top);
            store.update(top, tree -> LraRules.nest(tree, Lra.started(child, top, "", "", clock.millis(), Lra.NEVER)));
            Stream.of("a", "b", "c", "d").forEach(name -> join(random.nextBoolean() ? top : child, name));
            store.update(child, tree -> LraRules.close(tree, child));

            for (int step = 0; step < 500 && !log.applied().documents().byKey().isEmpty(); step++) {
                runDueWork(runner);
                assertThat(store.unfinished().toList())
                        .isEqualTo(store.all()
                                .filter(tree -> !LraRules.isFinished(tree))
                                .toList());
            }

            assertThat(compensated).as("seed %d", seed).containsExactly("d", "c", "b", "a");
            assertThat(log.applied().documents().byKey())
                    .as("after the retention, seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    void concurrentJoinsAreEachStoredOnce() {
        String id = start();
        beforeAppend.add(() -> join(id, "a"));
        join(id, "b");
        afterAppend.add(() -> join(id, "d"));
        join(id, "c");

        assertThat(store.read(id).participants()).extracting(Participant::id).containsExactly("a", "b", "c", "d");
    }

    @Test
    void aJoinThatLosesTheRaceWithACancelIsRejected() {
        String id = start();
        beforeAppend.add(() -> store.update(id, tree -> LraRules.cancel(tree, id)));

        assertThatThrownBy(() -> join(id, "a")).hasMessageContaining("Cancelled");
    }

    @Test
    void aJoinOrLeaveThatWinsTheRaceWithACancelSucceeds() {
        String joined = start();
        afterAppend.add(() -> store.update(joined, tree -> LraRules.cancel(tree, joined)));
        join(joined, "a");

        String left = start();
        join(left, "a");
        join(left, "b");
        Participant leaving = store.read(left).participant(left, "b");
        afterAppend.add(() -> store.update(left, tree -> LraRules.cancel(tree, left)));
        store.update(left, tree -> LraRules.leave(tree, leaving));

        assertThat(store.read(joined).participants())
                .extracting(Participant::id)
                .containsExactly("a");
        assertThat(store.read(left).participants()).extracting(Participant::id).containsExactly("a");
    }

    @Test
    void aReportedTimeoutHoldsOnANodeWithASlowerClock() {
        String id = start();
        millis.addAndGet(1_000);
        assertThatThrownBy(() -> join(id, "a")).hasMessageContaining("Cancelled");

        millis.addAndGet(-1_000);

        assertThat(store.update(id, tree -> LraRules.close(tree, id)).root().status())
                .isEqualTo(LraStatus.CANCELLED);
    }

    private void runDueWork(CallbackRunner runner) {
        LogTime now = new LogTime(millis.addAndGet(Duration.ofMinutes(10).toMillis()));
        try {
            log.applied().documents().dueAt(now, 1).forEach(runner::runNext);
        } catch (LeaderDied expected) {
            // A runner has no state, so the next call stands for the next leader.
        }
    }

    private CallbackResult unreliableCall(LraTree tree, LraCallback callback) {
        String name = callback.participant().id();
        boolean arrives = random.nextInt(4) > 0;
        if (arrives && callback.relation() == Relation.COMPENSATE) {
            compensated.add(name);
        }
        if (random.nextInt(4) == 0) {
            throw new LeaderDied();
        }
        int code = arrives && random.nextInt(4) > 0 ? 200 : 504;
        return new CallbackResult(
                CallbackResult.interpret(callback, code, compensated.contains(name) ? "Compensated" : "Active"),
                "",
                null);
    }

    /** Appends the command after a duplicate of itself or of an earlier one. */
    private CompletableFuture<Reply> append(Command command) {
        Optional.ofNullable(beforeAppend.poll()).ifPresent(Runnable::run);
        proposed.add(command);
        Reply reply = log.append(List.of(proposed.get(random.nextInt(proposed.size())), command))
                .join()
                .getLast();
        Optional.ofNullable(afterAppend.poll()).ifPresent(Runnable::run);
        return CompletableFuture.completedFuture(reply);
    }

    private String start() {
        return store.create(
                        "http://lb",
                        Lra.started(LraIds.next(null), null, "", "", clock.millis(), clock.millis() + 1_000))
                .root()
                .id();
    }

    private void join(String lra, String name) {
        store.update(
                lra,
                tree -> LraRules.join(tree, LraRulesTest.participant(lra, name, "compensate status", ""), Lra.NEVER));
    }
}

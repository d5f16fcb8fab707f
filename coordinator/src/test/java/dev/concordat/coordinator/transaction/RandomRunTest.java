package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Runs the state machine with random inputs. {@code -Dconcordat.seed=N} replays one seed, and {@code
 * -Dconcordat.seeds=N} runs that many.
 */
class RandomRunTest {

    private static final int DEFAULT_SEEDS = 2_000;

    private final Set<String> seen = new TreeSet<>();

    @Test
    void nothingEverContradictsADecision() {
        Long seed = Long.getLong("concordat.seed");
        if (seed != null) {
            System.out.println("seed " + seed);
            RandomRun.run(StateMachineVariant.PRODUCTION, seed, this::see);
            return;
        }
        int seeds = Integer.getInteger("concordat.seeds", DEFAULT_SEEDS);
        System.out.println("seeds 0 to " + (seeds - 1));
        for (int i = 0; i < seeds; i++) {
            RandomRun.run(StateMachineVariant.PRODUCTION, i, this::see);
        }
        assertThat(seen).as("what the runs must reach at least once").containsAll(reachable());
    }

    private void see(Object goal) {
        seen.add(name(goal.getClass()));
        if (goal instanceof Reply.Rejected rejected) {
            seen.add(name(rejected.rejection().getClass()));
        }
        if (goal instanceof Reply.Accepted accepted) {
            seen.add(name(accepted.transaction().getClass()));
        }
        if (goal instanceof Reply.InquiryOutcome inquiryOutcome) {
            seen.add(inquiryOutcome.outcome().name());
        }
    }

    private static String name(Class<?> type) {
        return type.getName().substring(type.getPackageName().length() + 1);
    }

    /**
     * Returns every command, reply, effect, rejection and phase, except two limits and the database conflict, which
     * have their own tests.
     */
    private static Set<String> reachable() {
        Set<String> all = new TreeSet<>(Set.of("COMMIT", "ABORT", "PENDING"));
        Stream.of(Command.class, Reply.class, Effect.class, Rejection.class, GlobalTransaction.class)
                .forEach(type -> leaves(type).map(RandomRunTest::name).forEach(all::add));
        all.remove(name(Rejection.TooManyBranches.class));
        all.remove(name(Rejection.DirectoryFull.class));
        all.remove(name(Rejection.DatabaseConflict.class));
        // A node gives these before it proposes a command, so the state machine never does.
        all.remove(name(Rejection.OlderThanLog.class));
        all.remove(name(Rejection.AbortUnproven.class));
        // Sagas have a simulation of their own.
        all.remove(name(Rejection.NotASaga.class));
        all.remove(name(Rejection.OnlySteps.class));
        all.remove(name(Rejection.TurnConflict.class));
        all.remove(name(Rejection.TurnCancelled.class));
        all.remove(name(Command.CancelTurn.class));
        all.remove(name(Command.Suspend.class));
        all.remove(name(Command.Resume.class));
        // So do plain REST callers.
        all.remove(name(Command.ReportCall.class));
        all.remove(name(Rejection.CallsMissing.class));
        all.remove(name(Rejection.CallsNotCounted.class));
        all.remove(name(Rejection.CallsConflict.class));
        // So does the rewind of log time.
        all.remove(name(Command.RewindTime.class));
        // Locks have random runs of their own.
        all.remove(name(Command.Locking.class));
        all.remove(name(Reply.OfLocks.class));
        // Documents do not interact with transactions.
        all.remove(name(Command.WriteDocument.class));
        return all;
    }

    static Stream<Class<?>> leaves(Class<?> type) {
        Class<?>[] permitted = type.getPermittedSubclasses();
        return permitted == null ? Stream.of(type) : Arrays.stream(permitted).flatMap(RandomRunTest::leaves);
    }
}

package dev.concordat.verification.pools.sessions;

import dev.concordat.verification.pools.Server;
import java.sql.Connection;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Derives a program from a seed. */
final class ProgramGenerator {

    private static final int PROPOSALS = 60;
    private static final List<Action> WEIGHTED = Stream.of(Action.values())
            .flatMap(action -> Collections.nCopies(action.weight, action).stream())
            .toList();

    private static final List<Integer> LEVELS = List.of(
            Connection.TRANSACTION_READ_COMMITTED,
            Connection.TRANSACTION_REPEATABLE_READ,
            Connection.TRANSACTION_SERIALIZABLE);

    private final SplittableRandom random;

    private ProgramGenerator(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Each service gets other programs from the same seeds. */
    static Program generate(Setup.Service service, long seed) {
        return new ProgramGenerator(31 * seed + service.toString().hashCode()).program(service);
    }

    private Program program(Setup.Service service) {
        ProgramBuilder builder = new ProgramBuilder(setup(service));
        Step isolation = random.nextInt(3) == 0 ? step(Action.SET_ISOLATION) : null;
        for (int i = 0; i < PROPOSALS; i++) {
            Step step = step(pick(WEIGHTED));
            if (step.action().closes() && random.nextInt(5) > 0) {
                builder.offerCleanup();
            }
            boolean first = !builder.isConnected();
            if (first && isolation != null && !step.action().closes() && step.action() != Action.SWITCH_TENANT) {
                // Spring sets a declared level on each connection that it borrows.
                builder.offer(isolation);
            }
            builder.offer(step);
            if (first && step.action().assigns() && random.nextBoolean()) {
                // JdbcTemplate borrows a connection for each statement.
                builder.offer(Step.of(Action.CLOSE));
            }
        }
        return builder.build(random.nextInt(8) == 0);
    }

    private Setup setup(Setup.Service service) {
        Stack stack = random.nextInt(3) == 0 ? pick(List.of(Stack.POOL, Stack.WRAPPER)) : pick(List.of(Stack.values()));
        if (stack == Stack.POOL) {
            return new Setup(service, stack, null);
        }
        // A variable that the starter cannot see must be declared.
        if (service.declares() || (stack == Stack.WRAPPER && random.nextBoolean())) {
            return new Setup(
                    service, stack, new Step(pick(List.of(Action.SET, Action.SET_CONFIG)), Variable.TENANT, 1));
        }
        Action setter = service.server() == Server.POSTGRESQL ? Action.SET_SCHEMA : Action.SET_CATALOG;
        return new Setup(
                service, stack, new Step(pick(List.of(Action.SET, Action.SET_CONFIG, setter)), Variable.SCHEMA, 1));
    }

    private Step step(Action action) {
        if (action == Action.SET_ISOLATION) {
            return new Step(action, Variable.NOTE, pick(LEVELS));
        }
        if (action.callsSetter()) {
            return new Step(action, Variable.SCHEMA, random.nextInt(3));
        }
        return new Step(action, pick(List.of(Variable.values())), 1 + random.nextInt(2));
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}

package dev.concordat.verification.services;

import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.script.Script;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Runs each script on the {@link ScriptedServices} and on the {@link Monolith}, and reports how they differ. */
final class Comparison {

    enum Aspect {
        /** The response, or the type of the exception that the caller gets. */
        RESULT,
        STEPS,
        ROWS,
        EVENTS,
        MESSAGES,
        /** What a later request reads through the caches. */
        CACHES
    }

    private final ScriptedServices services;
    private final Observer actual;
    private final Observer expected;
    private int firstCustomer;
    private int commits;

    Comparison(Service service, Resources resources) throws IOException, SQLException {
        services = new ScriptedServices(service, resources);
        actual = new Observer(services, services.tables, services.surroundings.broker);
        Monolith monolith = new Monolith(service, resources);
        expected = new Observer(monolith, monolith.tables, monolith.broker);
    }

    /**
     * Describes each aspect that differs.
     *
     * @param wait the limit for listeners and evictions, which run after the method has returned
     */
    Map<Aspect, String> run(Script script, Duration wait) {
        int first = firstCustomer += Script.CUSTOMERS;
        var reference = Background.supply(() -> expected.run(script, first, () -> {}));
        Observer.Run inServices = actual.run(script, first, script.bystander() ? () -> actual.read(first) : () -> {});
        commits += inServices.outcome().returned() ? 1 : 0;
        services.settle();
        Observer.Run inMonolith = Background.await("the monolith", reference);

        Map<Aspect, String> differences = new EnumMap<>(Aspect.class);
        if (!inMonolith.result().equals(inServices.result())) {
            differences.put(Aspect.RESULT, describe(inMonolith.outcome(), inServices.outcome()));
        }
        if (!inMonolith.steps().equals(inServices.steps())) {
            differences.put(Aspect.STEPS, describe(inMonolith.steps(), inServices.steps()));
        }
        compareEffects(first, wait, differences);
        compare(Aspect.CACHES, side -> side.read(first), wait, differences);
        return differences;
    }

    /** Compares the effects of all scripts again, which finds those that came late or twice, and checks the pools. */
    Map<Aspect, String> finish() {
        services.assertConnectionsClean();
        Map<Aspect, String> differences = new EnumMap<>(Aspect.class);
        compareEffects(0, Duration.ZERO, differences);
        return differences;
    }

    /** Returns how many scripts have committed. */
    int commits() {
        return commits;
    }

    private void compareEffects(int first, Duration wait, Map<Aspect, String> differences) {
        compare(Aspect.ROWS, side -> side.rows(first), Duration.ZERO, differences);
        compare(Aspect.MESSAGES, side -> side.messages(first), Duration.ZERO, differences);
        compare(Aspect.EVENTS, side -> side.events(first), wait, differences);
    }

    private void compare(Aspect aspect, Function<Observer, ?> observe, Duration wait, Map<Aspect, String> differences) {
        long end = System.nanoTime() + (differences.isEmpty() ? wait.toNanos() : 0);
        Object wanted = observe.apply(expected);
        Object found = observe.apply(actual);
        while (!wanted.equals(found) && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(5_000_000);
            found = observe.apply(actual);
        }
        if (!wanted.equals(found)) {
            differences.put(aspect, describe(wanted, found));
        }
    }

    private static String describe(Object inMonolith, Object inServices) {
        return "\n  monolith " + inMonolith + "\n  services " + inServices + "\n";
    }
}

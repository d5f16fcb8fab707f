package dev.concordat.verification.services.app;

import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Repeat;
import java.util.concurrent.CompletableFuture;

/**
 * One execution of a plan. Only its id travels between the services, which look it up in {@link Surroundings}.
 *
 * @param firstCustomer the id of the first of the plan's customers
 * @param variant how this request differs from the plan's first one
 * @param global false for a plain request, which begins no global transaction
 * @param failure receives what the method throws
 */
public record Request(
        Plan plan,
        int firstCustomer,
        Repeat variant,
        boolean global,
        Hooks hooks,
        CompletableFuture<Throwable> failure) {

    public Request(Plan plan, int firstCustomer, Repeat variant, boolean global, Hooks hooks) {
        this(plan, firstCustomer, variant, global, hooks, new CompletableFuture<>());
    }

    /** The points at which the test observes and disturbs a request. */
    public interface Hooks {
        Hooks NONE = new Hooks() {};

        default void beforeSteps() {}

        /** Runs in the callee, before it responds. */
        default void afterRemoteStep(int index) {}

        default void afterSteps() {}
    }

    public static final class PlannedException extends RuntimeException {}

    public static final class PlannedCheckedException extends Exception {}

    String key() {
        return (variant == Repeat.OVERLAPPING ? "other-" : "key-") + firstCustomer;
    }

    String lock() {
        return "customer:" + firstCustomer;
    }
}

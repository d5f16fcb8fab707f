package dev.concordat.coordinator.fuzz;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;

/**
 * Runs a check over many inputs on the caller's thread. Each input is generated from its own seed, so a failed input
 * can be replayed with {@code -Dfuzz.seed=} and {@code -Dfuzz.inputs=1}.
 */
public final class Fuzz {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Fuzz() {}

    /** Generates an input and checks it. */
    @FunctionalInterface
    public interface Check {
        void accept(RandomGenerator random) throws Exception;
    }

    /** Runs the check on {@code usual} times {@code test.factor} inputs, or on {@code fuzz.inputs}, and returns their number. */
    public static int run(int usual, Check check) {
        int inputs = Integer.getInteger("fuzz.inputs", usual * Integer.getInteger("test.factor", 1));
        long first = Long.getLong("fuzz.seed", 1);
        for (long seed = first; seed < first + inputs; seed++) {
            try {
                check.accept(new SplittableRandom(seed));
            } catch (Exception | StackOverflowError | OutOfMemoryError | AssertionError failure) {
                throw new AssertionError(
                        "replay it by -Dfuzz.inputs=1 -Dfuzz.seed=" + seed + ": " + failure.getMessage(), failure);
            }
        }
        System.out.println("fuzz: " + inputs + " inputs from -Dfuzz.seed=" + first);
        return inputs;
    }

    /** Runs the task and asserts that this thread allocates at most the given number of bytes for it. */
    public static <T> T withAllocationLimit(long bytes, Callable<T> task) throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            T result = task.call();
            checkAllocated(before, bytes);
            return result;
        } catch (Exception thrown) {
            checkAllocated(before, bytes);
            throw thrown;
        }
    }

    private static void checkAllocated(long before, long limit) {
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        if (allocated > limit) {
            throw new AssertionError("it allocated " + allocated + " bytes, and " + limit + " are the bound");
        }
    }

    /** Returns one of the values at random. */
    @SafeVarargs
    public static <T> T pick(RandomGenerator random, T... values) {
        return values[random.nextInt(values.length)];
    }
}

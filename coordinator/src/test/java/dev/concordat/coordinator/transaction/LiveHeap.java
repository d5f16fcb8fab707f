package dev.concordat.coordinator.transaction;

import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.List;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Measures the bytes of all reachable objects in this process after a collection. The objects are counted, so the
 * result is repeatable.
 */
public final class LiveHeap {

    /**
     * An earlier test's objects are freed when its threads end, which can change the result by megabytes between two
     * counts.
     */
    private static final int MOST_COUNTS = 20;

    private static final long SMALL = 100_000;
    private static final int MOST_TRIES = 3;

    private LiveHeap() {}

    /**
     * Returns the size of the supplied objects, as the heap difference after their release. Objects of an earlier test
     * that are freed at that moment inflate the result, so a result above {@code max} is measured again, at most
     * twice.
     */
    public static long of(Supplier<List<Object>> created, long max) throws JMException {
        long min = Long.MAX_VALUE;
        for (int i = 0; i < MOST_TRIES && min > max; i++) {
            min = Math.min(min, bytesWith(created) - bytes());
        }
        return min;
    }

    private static long bytesWith(Supplier<List<Object>> created) throws JMException {
        List<Object> held = created.get();
        try {
            return bytes();
        } finally {
            Reference.reachabilityFence(held);
        }
    }

    /** Returns the live bytes as soon as two counts agree. */
    public static long bytes() throws JMException {
        long before = count();
        for (int counts = 1; counts < MOST_COUNTS; counts++) {
            long bytes = count();
            if (Math.abs(bytes - before) < SMALL) {
                return bytes;
            }
            before = bytes;
        }
        throw new IllegalStateException("something else is at work in this process");
    }

    private static long count() throws JMException {
        long bytes = 0;
        for (String line : histogram().lines().toList()) {
            String[] columns = line.strip().split("\\s+", -1);
            // The collector's filler between objects does not count.
            if (columns.length > 3 && columns[0].endsWith(":") && !columns[3].contains("FillerElement")) {
                bytes += Long.parseLong(columns[2]);
            }
        }
        return bytes;
    }

    /** Returns the classes that use the most memory. */
    public static List<String> largest(int classes) throws JMException {
        return histogram().lines().limit(classes + 3L).toList();
    }

    private static String histogram() throws JMException {
        return (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
    }
}

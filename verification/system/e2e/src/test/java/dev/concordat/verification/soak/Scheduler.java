package dev.concordat.verification.soak;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Repeats each task on its own thread, and records its successes and failures. Not thread-safe. */
final class Scheduler implements AutoCloseable {

    private final Recorder recorder;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();

    /** An attempt, which has succeeded if it returns. */
    interface Task {
        void run() throws Exception;
    }

    Scheduler(Recorder recorder) {
        this.recorder = recorder;
    }

    /** Runs the task once per period, at a random offset. */
    void repeat(String name, Duration period, Task task) {
        start(name, period, ThreadLocalRandom.current().nextLong(period.toNanos()), () -> attempt(name, task));
    }

    /** Runs the attempts at the start of each period, and omits those that do not begin in its first third. */
    void repeatInBursts(String name, Duration period, long attempts, Task task) {
        start(name, period, 0, () -> {
            long end = System.nanoTime() + period.toNanos() / 3;
            for (long i = 0; i < attempts && System.nanoTime() - end < 0; i++) {
                attempt(name, task);
            }
        });
    }

    /** Returns the time until this offset in a period is next reached. */
    static long nanosUntil(long offset, Duration period) {
        return Math.floorMod(offset - System.nanoTime(), period.toNanos());
    }

    private void start(String name, Duration period, long offset, Runnable work) {
        recorder.expect(name);
        threads.add(Thread.ofPlatform().name(name).start(() -> {
            try {
                while (!closed.await(nanosUntil(offset, period), TimeUnit.NANOSECONDS)) {
                    work.run();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    private void attempt(String name, Task task) {
        try {
            task.run();
            recorder.recordSuccess(name);
        } catch (Exception | AssertionError e) {
            recorder.log(name + ",failed," + e);
        }
    }

    /** Waits for the attempts in flight. */
    @Override
    public void close() {
        closed.countDown();
        await().atMost(Duration.ofMinutes(3)).until(() -> threads.stream().noneMatch(Thread::isAlive));
    }
}

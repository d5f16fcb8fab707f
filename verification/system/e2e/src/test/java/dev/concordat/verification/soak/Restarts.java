package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Rolls the coordinators, replaces instances and restarts the databases, one at a time, with and without kills. */
record Restarts(Deployment deployment, Recorder recorder) {

    private static final int STEPS = 7;

    /** Returns when the duration is over and all processes run. Throws if one has died or does not start. */
    void runFor(Duration duration) throws IOException, InterruptedException {
        // In an hour, each window of the growth rule contains one whole cycle.
        Duration interval = Duration.ofSeconds(Math.clamp(duration.toSeconds() / (6 * STEPS), 60, 120));
        for (int step = 0; recorder.elapsed().compareTo(duration) < 0; step++) {
            awaitBurst();
            execute(step);
            // On a slow machine, back-to-back restarts would leave no time in which all features work.
            Duration resume = Collections.max(
                    List.of(interval.multipliedBy(step + 1), recorder.elapsed().plus(interval.dividedBy(2))));
            Thread.sleep(Collections.min(List.of(resume, duration)).minus(recorder.elapsed()));
            assertThat(Stream.concat(deployment.stack().coordinators().stream(), deployment.services().stream())
                            .filter(process -> !process.isAlive())
                            .map(JavaProcess::log))
                    .as("logs of processes that died")
                    .isEmpty();
        }
    }

    /** Waits until a burst has just begun, so that the next step hits transactions in flight. */
    private static void awaitBurst() throws InterruptedException {
        long offset = TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextLong(50, 500));
        TimeUnit.NANOSECONDS.sleep(Scheduler.nanosUntil(offset, Duration.ofSeconds(Settings.BURST_SECONDS)));
    }

    private void execute(int step) throws IOException {
        Stack stack = deployment.stack();
        boolean kill = step % 2 == 1;
        switch (step % STEPS) {
            case 0 -> restartPostgres(kill);
            case 1 ->
                restart(
                        step < STEPS
                                ? deployment.firstNode()
                                : stack.coordinators().get(1),
                        kill);
            // An instance gets a random name at each start.
            case 2 -> restart(stack.bankB(), kill);
            case 3 -> restart(stack.coordinators().get(2), kill);
            case 4 -> restart(deployment.stockServices().getLast(), kill);
            case 5 -> restartMariaDb(kill);
            default -> {
                stop(deployment.removeOrderService(), kill);
                deployment.addOrderService();
            }
        }
    }

    private void restart(JavaProcess process, boolean kill) {
        stop(process, kill);
        process.start();
        process.awaitReady();
        recorder.log(process.name() + ",ready");
    }

    private void stop(JavaProcess process, boolean kill) {
        recorder.log(process.name() + (kill ? ",kill" : ",stop"));
        if (kill) {
            process.kill();
        } else {
            process.stop();
        }
    }

    private void restartMariaDb(boolean kill) {
        recorder.log(kill ? "mariadb,kill" : "mariadb,stop");
        if (kill) {
            deployment.mariaDb().crash();
        } else {
            deployment.mariaDb().stop();
        }
        deployment.mariaDb().restart();
    }

    private void restartPostgres(boolean kill) {
        recorder.log(kill ? "postgres,kill" : "postgres,stop");
        if (kill) {
            deployment.stack().postgres().crash();
        } else {
            deployment.stack().postgres().stop();
        }
        deployment.stack().postgres().restart();
    }
}

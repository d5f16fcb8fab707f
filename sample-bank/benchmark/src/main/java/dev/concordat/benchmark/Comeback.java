package dev.concordat.benchmark;

import dev.concordat.sample.stack.Load;
import dev.concordat.sample.stack.Stack;
import dev.concordat.sample.stack.StackPlan;
import dev.concordat.sample.stack.StackPorts;
import dev.concordat.testing.Usage;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A bank that is killed while money moves, as in the demo: it starts while the rest of the transfers waits for it. */
final class Comeback {

    private static final PrintStream OUT = System.out;
    private static final int TRANSFERS = 1_000;
    private static final double KILLED_AFTER = 0.4;
    private static final int CLIENTS = 16;
    private static final long SEED = 1;
    private static final long BETWEEN_LOOKS = 50;

    private Comeback() {}

    /** How long it is away. */
    static Duration time(Path repository, Path logs) throws InterruptedException {
        StackPlan plan = new StackPlan(repository, logs, StackPorts.free(3));
        try (Stack stack = Stack.prepare(plan)) {
            stack.startCoordinators();
            stack.startServices();
            Load load = new Load(stack.transfer().url(), SEED);
            CompletableFuture<Void> clients =
                    CompletableFuture.runAsync(() -> load.run(TRANSFERS, CLIENTS), task -> Thread.ofPlatform()
                            .start(task));
            while (load.tally().settled() < KILLED_AFTER * TRANSFERS) {
                Thread.sleep(BETWEEN_LOOKS);
            }
            long begin = System.nanoTime();
            stack.bankB().kill();
            stack.bankB().start();
            stack.bankB().awaitReady();
            Duration away = Duration.ofNanos(System.nanoTime() - begin);
            say(away, Usage.of(ProcessHandle.of(stack.bankB().pid()).orElseThrow()));
            clients.join();
            return away;
        }
    }

    private static void say(Duration away, Usage used) {
        OUT.printf(
                "a killed bank is ready after %d ms, with %d ms of processor time, of which compilers took %d%n",
                away.toMillis(), used.cpu().toMillis(), used.compiling().toMillis());
    }
}

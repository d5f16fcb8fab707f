package dev.concordat.verification.benchmark;

import dev.concordat.verification.stack.Load;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.CpuUsage;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Profile;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Measures the restart time of a bank that is killed under load, as in the demo, while the remaining transfers wait for
 * it. It then measures a second restart on an idle system.
 */
class BankRestartBenchmark {

    private static final PrintStream OUT = System.out;
    private static final int TRANSFERS = 1_000;
    private static final double KILLED_AFTER = 0.4;
    private static final int CLIENTS = 16;
    private static final long SEED = 1;
    private static final long POLL_INTERVAL = 50;

    /** Prints the bank's downtime and the CPU time of each process during it. */
    @Test
    void measure() throws InterruptedException {

        StackPlan plan = new StackPlan(Settings.REPOSITORY, Settings.TARGET.resolve("restart"), StackPorts.free(3));
        try (Stack stack = InstalledPostgres.preferredIn(() -> Stack.prepare(plan))) {
            stack.startCoordinators();
            stack.startServices();
            Load load = new Load(stack.transfer().url(), SEED);
            CompletableFuture<Void> clients =
                    CompletableFuture.runAsync(() -> load.run(TRANSFERS, CLIENTS), task -> Thread.ofPlatform()
                            .start(task));
            while (load.counts().settled() < KILLED_AFTER * TRANSFERS) {
                Thread.sleep(POLL_INTERVAL);
            }
            killBank(stack, "while " + CLIENTS + " clients go on");
            clients.join();
            killBank(stack, "when all is idle");
        }
    }

    /** Kills and restarts the bank, and prints its downtime. */
    private static void killBank(Stack stack, String when) {
        JavaProcess bank = stack.bankB();
        Map<String, Duration> before = timesOfOthers(stack);
        long begin = System.nanoTime();
        bank.kill();
        bank.start();
        bank.awaitReady();
        Duration downtime = Duration.ofNanos(System.nanoTime() - begin);
        CpuUsage used = usage(bank);
        String others = timesOfOthers(stack).entrySet().stream()
                .map(other -> other.getKey() + " "
                        + other.getValue().minus(before.get(other.getKey())).toMillis())
                .collect(Collectors.joining(", "));
        OUT.println(Profile.ofStartup("a killed bank is ready after " + downtime.toMillis() + " ms, " + when, used));
        OUT.println("Meanwhile, in ms of processor time: " + others + "\n");
    }

    private static Map<String, Duration> timesOfOthers(Stack stack) {
        Map<String, Duration> times = new LinkedHashMap<>();
        stack.processes().stream()
                .filter(process -> !process.equals(stack.bankB()))
                .forEach(process -> times.put(process.name(), usage(process).cpu()));
        times.put(Meter.DATABASE, Meter.timeOf(stack.postgres()));
        times.put("clients", CpuUsage.of(ProcessHandle.current()).cpu());
        return times;
    }

    private static CpuUsage usage(JavaProcess process) {
        return CpuUsage.of(ProcessHandle.of(process.pid()).orElseThrow());
    }
}

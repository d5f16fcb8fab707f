package dev.concordat.verification.conversations.bank;

import static dev.concordat.verification.conversations.bank.Transfer.LOCAL;
import static dev.concordat.verification.conversations.bank.Transfer.PAUSE;
import static dev.concordat.verification.conversations.bank.TransferController.COMMITTED;
import static dev.concordat.verification.conversations.bank.TransferController.OVERLOADED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replaces the three instances of a called bank one after the other, while conversations of two calls keep arriving. */
@Tag("campaign")
class RollingRestartIT {

    private static final int CALLERS = 6;
    private static final Set<String> TRANSIENT =
            Set.of(OVERLOADED, "lost-call", "participant-unreachable", "prepare-timeout");

    @AutoClose
    private final Banks banks = new Banks(false);

    private final Database callerDatabase = Banks.createDatabase("rolling_caller");
    private final Database calleeDatabase = Banks.createDatabase("rolling_callee");
    private final JavaProcess initiator =
            banks.start("rolling-caller", callerDatabase, Map.of("concordat.timeout", "2m"));
    private final List<JavaProcess> instances = new CopyOnWriteArrayList<>();
    private final AtomicIntegerArray commits = new AtomicIntegerArray(Banks.ACCOUNTS);
    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private volatile boolean running = true;
    private int nextAccount = CALLERS;

    RollingRestartIT() throws IOException {}

    @Test
    void conversationsCommitWithinTheDrainOrAbortForATransientReason() {
        IntStream.range(0, 3).forEach(index -> instances.add(start("rolling-old-" + index)));
        ServiceProcess.awaitReady(initiator);
        instances.forEach(ServiceProcess::awaitReady);

        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                IntStream.range(0, CALLERS).forEach(account -> callers.execute(() -> transferRepeatedly(account)));
                await().atMost(ServiceProcess.LIMIT).until(() -> commits.get(0) > 2);
                IntStream.range(0, 3).forEach(this::restart);
            } finally {
                running = false;
            }
        }

        assertThat(failures).isSubsetOf(TRANSIENT);
        await().atMost(ServiceProcess.LIMIT)
                .until(() -> SharedServers.shared().prepared().isEmpty());
        List<Integer> expected =
                IntStream.range(0, Banks.ACCOUNTS).mapToObj(commits::get).toList();
        assertThat(Banks.postings(callerDatabase)).isEqualTo(expected);
        assertThat(Banks.postings(calleeDatabase))
                .isEqualTo(expected.stream().map(count -> 2 * count).toList());
    }

    private JavaProcess start(String name) {
        return banks.start(name, calleeDatabase, Map.of());
    }

    /** The leaving instance gets requests until it has exited, as behind a load balancer that reacts late. */
    private void restart(int index) {
        JavaProcess leaving = instances.get(index);
        String holder = leaving.url().toString();
        String other = instances.get((index + 1) % 3).url().toString();
        Paused withinDrain = pause(holder, PAUSE, other, LOCAL);
        Paused lateCall = pause(holder, PAUSE, other, LOCAL);
        Paused lateCommit = pause(holder, other, PAUSE, LOCAL);

        leaving.terminate();
        await().atMost(ServiceProcess.LIMIT).until(() -> !ServiceProcess.isReady(leaving));
        assertThat(resume(withinDrain)).isEqualTo(COMMITTED);
        JavaProcess replacement = start("rolling-new-" + index);
        leaving.awaitExit(ServiceProcess.LIMIT);
        instances.set(index, instances.get((index + 1) % 3));

        assertThat(resume(lateCall)).isEqualTo(OVERLOADED);
        assertThat(resume(lateCommit)).isEqualTo("participant-unreachable");
        ServiceProcess.awaitReady(replacement);
        instances.set(index, replacement);
    }

    private record Paused(int account, CompletableFuture<String> outcome) {}

    private Paused pause(String... steps) {
        int account = nextAccount++;
        CompletableFuture<String> outcome = transfer(Transfer.of(account, steps));
        await().atMost(ServiceProcess.LIMIT)
                .failFast(outcome::isDone)
                .until(() ->
                        banks.post(initiator, "/paused/" + account, "").join().equals("true"));
        return new Paused(account, outcome);
    }

    private String resume(Paused paused) {
        banks.post(initiator, "/resume/" + paused.account(), "").join();
        return paused.outcome().join();
    }

    private void transferRepeatedly(int account) {
        while (running) {
            transfer(Transfer.of(account, anyInstance(), LOCAL, anyInstance())).join();
        }
    }

    private String anyInstance() {
        return instances.get(ThreadLocalRandom.current().nextInt(3)).url().toString();
    }

    private CompletableFuture<String> transfer(Transfer transfer) {
        return banks.post(initiator, "/conversation", transfer)
                .exceptionally(Throwable::toString)
                .thenApply(outcome -> {
                    if (outcome.equals(COMMITTED)) {
                        commits.incrementAndGet(transfer.account());
                    } else {
                        failures.add(outcome);
                    }
                    return outcome;
                });
    }
}

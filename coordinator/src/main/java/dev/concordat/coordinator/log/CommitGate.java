package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back appends on the leader while a cut is taken. It only helps cuts to succeed: their validation detects a commit that
 * got past it. Thread-safe; one thread closes and opens it.
 */
public final class CommitGate {

    private final LongSupplier millis;
    private final AtomicInteger uncheckedAppends = new AtomicInteger();
    private final List<Runnable> held = new ArrayList<>();
    private volatile @Nullable Predicate<Command> filter;
    private long heldSince;

    /** Creates an open gate with a monotonic clock. */
    public CommitGate(LongSupplier millis) {
        this.millis = millis;
    }

    /**
     * Starts an append, immediately or when the gate opens.
     *
     * @param commands the entry's commands; evaluated only while the gate is closed
     * @param append must not block, and reports failures through its future
     */
    public <T> CompletableFuture<T> pass(Supplier<List<Command>> commands, Supplier<CompletableFuture<T>> append) {
        // Counted before the filter is read, so that isQuiet() cannot miss an append that found the gate open.
        uncheckedAppends.incrementAndGet();
        Predicate<Command> current = filter;
        if (current == null) {
            CompletableFuture<T> result = append.get();
            var unused = result.whenComplete((value, failure) -> uncheckedAppends.decrementAndGet());
            return result;
        }
        uncheckedAppends.decrementAndGet();
        return commands.get().stream().anyMatch(current) ? whenOpen(() -> pass(commands, append)) : append.get();
    }

    /** Whether the gate would hold back this command now. */
    public boolean holds(Command command) {
        Predicate<Command> current = filter;
        return current != null && current.test(command);
    }

    /** Starts the action when the gate opens, or immediately if it is open. */
    public <T> CompletableFuture<T> whenOpen(Supplier<CompletableFuture<T>> action) {
        CompletableFuture<Boolean> opened = new CompletableFuture<>();
        CompletableFuture<T> result = opened.thenCompose(ignored -> action.get());
        if (!tryHold(() -> opened.complete(true))) {
            opened.complete(true);
        }
        return result;
    }

    private synchronized boolean tryHold(Runnable resume) {
        if (filter == null) {
            return false;
        }
        if (held.isEmpty()) {
            heldSince = millis.getAsLong();
        }
        return held.add(resume);
    }

    /** Holds back every further entry with a matching command. */
    public void close(Predicate<Command> matching) {
        filter = matching;
    }

    /** Whether all appends that began before the gate closed have ended. */
    public boolean isQuiet() {
        return uncheckedAppends.get() == 0;
    }

    /** Returns how long the first held append has waited, rounded up; 0 if there is none. */
    public synchronized long pauseMillis() {
        return held.isEmpty() ? 0 : millis.getAsLong() - heldSince + 1;
    }

    /** Starts the held appends, and returns the final {@link #pauseMillis}. */
    public long open() {
        List<Runnable> resumed;
        long pause;
        synchronized (this) {
            pause = pauseMillis();
            filter = null;
            resumed = List.copyOf(held);
            held.clear();
        }
        resumed.forEach(Runnable::run);
        return pause;
    }
}

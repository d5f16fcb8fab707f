package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class StuckThreadsTest {

    private final CompletableFuture<String> released = new CompletableFuture<>();

    @AfterEach
    void release() {
        released.complete("released");
    }

    @Test
    void namesTheOwnerOfALockAndShowsTheStackOfAVirtualOne() throws InterruptedException {
        ReentrantLock lock = new ReentrantLock();
        Object monitor = new Object();
        startAndAwait(Thread.ofVirtual().name("virtual-owner"), () -> {
            synchronized (monitor) {
                released.join();
            }
        });
        Thread owner = startAndAwait(
                Thread.ofPlatform().name("owner"),
                () -> withLock(lock, () -> {
                    synchronized (monitor) {
                        released.join();
                    }
                }));
        startAndAwait(Thread.ofPlatform().name("waiter"), () -> withLock(lock, released::join));

        assertThat(StuckThreads.collect().getMessage())
                .containsPattern("\"waiter\" WAITING\n.*ReentrantLock.*held by #" + owner.threadId() + " \"owner\"")
                .containsPattern("(?s)\"virtual-owner\" virtual WAITING.*- locked <java.lang.Object@")
                .contains("waiting for a carrier thread");
    }

    @Test
    void returnsWhatItHasIfASourceFailsOrHangs() throws InterruptedException {
        StuckThreads threads = StuckThreads.collect(List.of(
                () -> {
                    throw new IOException("disk full");
                },
                () -> "some stacks",
                released::join));

        assertThat(threads).hasMessageContainingAll("disk full", "some stacks", "not listed in time");
    }

    private static void withLock(ReentrantLock lock, Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    private static Thread startAndAwait(Thread.Builder builder, Runnable work) {
        Thread thread = builder.start(work);
        await().until(() -> thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.BLOCKED);
        return thread;
    }
}

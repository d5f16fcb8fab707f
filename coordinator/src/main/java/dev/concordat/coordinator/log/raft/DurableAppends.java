package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays a follower's reply to the leader until the acknowledged entries are in its log and flushed. Thread-safe.
 *
 * <p>Ratis 3.3.1 wrongly acknowledges three cases, and the leader counts all of them towards a majority: a repeated
 * append while the first one is still being flushed; entries that replace others which were truncated before their
 * flush; and entries of a term that a vote has ended meanwhile.
 *
 * <p>While an append is in flight, the log's flush index may still cover entries that the append has truncated. An
 * append therefore stays in flight until Ratis completes it, however long that takes.
 */
final class DurableAppends {

    private final Set<InFlight> inFlight = ConcurrentHashMap.newKeySet();
    private final AtomicLong failures = new AtomicLong();
    private final Duration timeout;

    /**
     * Creates an instance with no appends in flight.
     *
     * @param timeout how long a reply is delayed before the call fails
     */
    DurableAppends(Duration timeout) {
        this.timeout = timeout;
    }

    /** The underlying Ratis follower. */
    interface Follower {

        /** Appends the entries. May reply before they are durable. */
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;

        /** Whether the log contains this entry, flushed, or a committed entry at the same index. */
        boolean hasFlushed(TermIndex entry) throws IOException;

        /** Returns the current term. A vote for a higher term is either reflected in it or granted after this call. */
        long term() throws IOException;
    }

    /** An append that was passed to the log. Compared by identity. */
    private static final class InFlight {
        final long firstIndex;
        final CompletableFuture<Void> completion = new CompletableFuture<>();

        InFlight(long firstIndex) {
            this.firstIndex = firstIndex;
        }
    }

    /**
     * Appends the entries.
     *
     * @return a future that fails if the follower cannot guarantee its acknowledgement, so that the leader retries
     */
    CompletableFuture<AppendEntriesReplyProto> append(Follower follower, AppendEntriesRequestProto request)
            throws IOException {
        if (request.getEntriesCount() == 0) {
            return follower.append(request);
        }
        return start(follower, request)
                .thenCompose(reply -> reply.getResult() == AppendResult.SUCCESS
                        ? whenFinishedUpTo(reply.getMatchIndex())
                                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                                .thenApply(ignored -> requireDurable(follower, request, reply))
                        : CompletableFuture.completedFuture(reply));
    }

    private synchronized CompletableFuture<AppendEntriesReplyProto> start(
            Follower follower, AppendEntriesRequestProto request) throws IOException {
        // Register before Ratis starts, because from then on these entries may be in the log.
        InFlight current = new InFlight(request.getEntries(0).getIndex());
        inFlight.add(current);
        try {
            return follower.append(request).whenComplete((reply, failure) -> complete(current, failure));
        } catch (IOException | RuntimeException e) {
            complete(current, e);
            throw e;
        }
    }

    /**
     * Runs a step of receiving a snapshot while no append is in flight. Installing a snapshot drops the queued writes,
     * among them the creation of a segment, and races with the one in progress.
     *
     * @throws IOException if appends are in flight
     */
    synchronized <T> T runExclusively(CheckedSupplier<T, IOException> step) throws IOException {
        if (!inFlight.isEmpty()) {
            throw new IOException("the snapshot is rejected until earlier entries have reached the disk");
        }
        return step.get();
    }

    /** Counts an append or a snapshot that failed, unless this node is still starting or belongs to another cluster. */
    void recordFailure(Throwable failure) {
        Throwable cause = JavaUtils.unwrapCompletionException(failure);
        if (!(cause instanceof ServerNotReadyException || cause instanceof GroupMismatchException)) {
            failures.incrementAndGet();
        }
    }

    long failures() {
        return failures.get();
    }

    /** Returns a future that completes when the appends that are now in flight have finished. Never blocks. */
    CompletableFuture<Void> whenFinished() {
        return whenFinishedUpTo(Long.MAX_VALUE);
    }

    private void complete(InFlight append, @Nullable Throwable failure) {
        if (failure != null) {
            recordFailure(failure);
        }
        inFlight.remove(append);
        append.completion.complete(null);
    }

    /** Waits for the appends that may still be writing entries up to {@code last}, but not for later ones. */
    private CompletableFuture<Void> whenFinishedUpTo(long last) {
        return CompletableFuture.allOf(inFlight.stream()
                .filter(append -> append.firstIndex <= last)
                .map(append -> append.completion)
                .toArray(CompletableFuture[]::new));
    }

    private static AppendEntriesReplyProto requireDurable(
            Follower follower, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
        try {
            // Ratis checks the term before it appends. In between, it may vote in a higher term for a candidate that
            // lacks the entries, and then they must not count. Any later vote takes them into account.
            if (follower.term() == request.getLeaderTerm() && follower.hasFlushed(last)) {
                return reply;
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot determine whether " + last + " is in the log", e);
        }
        throw new IllegalStateException(last + " is not durable in the log and cannot be acknowledged");
    }
}

package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Delays a follower's reply to the leader until the acknowledged entries are in its log and flushed. Thread-safe.
 *
 * <p>Ratis 3.3.0 wrongly acknowledges three cases, and the leader counts all of them towards a majority: a repeated
 * append while the first one is still being flushed; entries that replace others which were truncated before their
 * flush; and entries of a term that a vote has ended meanwhile.
 */
final class DurableAppends {

    /**
     * The time after which a write is no longer waited for. The watchdog halts a node with such slow writes earlier,
     * but a write that Ratis dropped never completes.
     */
    private static final Duration MAX_WRITE_TIME = Duration.ofSeconds(15);

    private final Set<InFlight> inFlight = ConcurrentHashMap.newKeySet();
    private final LongSupplier nanos;
    private final Duration timeout;

    /**
     * Creates an instance with no appends in flight.
     *
     * @param nanos a monotonic clock
     * @param timeout how long a reply is delayed before the call fails
     */
    DurableAppends(LongSupplier nanos, Duration timeout) {
        this.nanos = nanos;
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
        final long startedAt;
        final CompletableFuture<Void> completion = new CompletableFuture<>();

        InFlight(long firstIndex, long startedAt) {
            this.firstIndex = firstIndex;
            this.startedAt = startedAt;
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
        // Register before Ratis starts, because from then on another append may find these entries in the log.
        InFlight current = new InFlight(request.getEntries(0).getIndex(), nanos.getAsLong());
        inFlight.add(current);
        CompletableFuture<AppendEntriesReplyProto> response;
        try {
            response = follower.append(request);
        } catch (IOException | RuntimeException e) {
            complete(current);
            throw e;
        }
        return response.whenComplete((reply, failure) -> complete(current))
                .thenCompose(reply -> reply.getResult() == AppendResult.SUCCESS
                        ? awaitAppendsUpTo(reply.getMatchIndex())
                                .thenApply(ignored -> requireDurable(follower, request, reply))
                        : CompletableFuture.completedFuture(reply));
    }

    private void complete(InFlight append) {
        inFlight.remove(append);
        append.completion.complete(null);
    }

    /** Waits for the appends that may still be writing entries up to {@code last}, but not for later ones. */
    private CompletableFuture<Void> awaitAppendsUpTo(long last) {
        long now = nanos.getAsLong();
        inFlight.stream()
                .filter(append -> now - append.startedAt > MAX_WRITE_TIME.toNanos())
                .forEach(this::complete);
        CompletableFuture<?>[] others = inFlight.stream()
                .filter(append -> append.firstIndex <= last)
                .map(append -> append.completion)
                .toArray(CompletableFuture[]::new);
        return others.length == 0
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.allOf(others).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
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

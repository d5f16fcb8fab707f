package dev.concordat.test.internal.coordinator;

import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.PollOrder;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Passes orders to the polls of the participants, and their results back. Thread-safe. */
final class Orders {

    private final String cluster;
    private final Leases leases;
    private final Map<String, Pending> pending = new LinkedHashMap<>();
    private long sequence;
    private long epoch;

    private static final class Pending {
        private final PollOrder order;
        private final String participant;
        private final @Nullable String channel;
        private @Nullable String slot;
        private @Nullable List<BranchResult> results;

        Pending(PollOrder order, String participant, @Nullable String channel) {
            this.order = order;
            this.participant = participant;
            this.channel = channel;
        }
    }

    Orders(String cluster, Leases leases) {
        this.cluster = cluster;
        this.leases = leases;
    }

    /** Sends an order to the branch's holder or else to any instance, and returns its result if it arrives in time. */
    synchronized Optional<BranchResult> send(String action, TransactionId transaction, Branch branch, Duration timeout)
            throws InterruptedException {
        String channel = leases.channel(branch.participant(), branch.instance()).orElse(null);
        PollOrder order = new PollOrder(
                Long.toString(++sequence),
                action,
                cluster,
                List.of(new BranchCall(transaction.value(), branch.id())),
                action.equals("prepare") ? branch.instance() : null);
        return send(new Pending(order, branch.participant(), channel), timeout);
    }

    /** Sends the order of a cut, and waits until the instance has executed it. */
    synchronized void send(String action, CutOrder cut, String participant, @Nullable String channel)
            throws InterruptedException {
        PollOrder order = new PollOrder(Long.toString(++sequence), action, cluster, List.of(), null, cut);
        send(new Pending(order, participant, channel), CutRequest.MAX_WAIT);
    }

    private synchronized Optional<BranchResult> send(Pending sent, Duration timeout) throws InterruptedException {
        PollOrder order = sent.order;
        pending.put(order.id(), sent);
        notifyAll();
        try {
            long deadline = System.nanoTime() + timeout.toNanos();
            while (sent.results == null && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
            return sent.results == null
                    ? Optional.empty()
                    : sent.results.stream().findFirst();
        } finally {
            pending.remove(order.id());
        }
    }

    /** Takes the results of a poll, and waits for the next order. */
    synchronized PollResponse poll(PollRequest request) throws InterruptedException {
        Pending completed = pending.get(request.order());
        if (completed != null) {
            completed.results = Objects.requireNonNullElse(request.results(), List.of());
            notifyAll();
        }
        if (request.timeout() == null) {
            return new PollResponse(null);
        }
        long deadline = System.nanoTime() + request.timeout().toNanos();
        String slot = request.channel() + "/" + request.slot();
        while (deadline - System.nanoTime() > 0) {
            for (Pending next : pending.values()) {
                if (isFor(next, request, slot)) {
                    next.slot = slot;
                    return new PollResponse(next.order);
                }
            }
            long startEpoch = epoch;
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            if (startEpoch != epoch) {
                break;
            }
        }
        return new PollResponse(null);
    }

    /** A slot that polls again without results has lost its order, and gets it again. */
    private boolean isFor(Pending next, PollRequest request, String slot) {
        return next.results == null
                && next.participant.equals(request.participant())
                && (next.channel == null || next.channel.equals(request.channel()))
                && (next.slot == null || next.slot.equals(slot))
                && leases.hasChannel(request.participant(), request.channel());
    }

    /** Ends all open polls, because the server cannot detect those whose client has closed the connection. */
    synchronized void endPolls() {
        epoch++;
        notifyAll();
    }
}

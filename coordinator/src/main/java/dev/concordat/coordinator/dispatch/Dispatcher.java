package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.loop.Loop;
import dev.concordat.coordinator.runtime.AppliedListener;
import dev.concordat.coordinator.runtime.DeliveryWatch;
import dev.concordat.coordinator.runtime.Proposer;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Delivery;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers decisions while this node is the leader. One thread owns the {@link DeliveryTerm}. Each call runs on its own
 * virtual thread and returns its result to the owning thread as an event. When a term ends, its plan is dropped and its
 * calls are cancelled.
 */
final class Dispatcher implements AppliedListener, AutoCloseable {

    /** The capacity of the event queue. After an overflow, the plan is reloaded from the state. */
    static final int MAX_EVENTS = 100_000;

    private static final long IDLE_MILLIS = 1_000;
    private static final Logger log = LoggerFactory.getLogger(Dispatcher.class);

    private final Supplier<DeliveryPlan> plans;
    private final Gateway gateway;
    private final Proposer proposer;
    private final BooleanSupplier isAwaited;
    private final DeliveryWatch watch;
    private final InstantSource clock;
    private final Duration callBound;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>(MAX_EVENTS);
    private final Set<Thread> calls = ConcurrentHashMap.newKeySet();
    private volatile CoordinatorState latest = CoordinatorState.empty();
    private volatile Term term = new Term(false);
    private volatile boolean missedEvents;
    private volatile boolean closed;
    private @Nullable Loop loop;

    /** Accessed only by the dispatching thread. */
    private Term planned = term;

    private @Nullable DeliveryTerm deliveries;

    /**
     * Creates a dispatcher.
     *
     * @param isAwaited whether a request is waiting for acknowledgements to reach the log
     * @param watch notified of each watched commit that all branches have executed
     * @param callBound the timeout of one call, excluding the time to connect
     */
    Dispatcher(
            Supplier<DeliveryPlan> plans,
            Gateway gateway,
            Proposer proposer,
            BooleanSupplier isAwaited,
            DeliveryWatch watch,
            InstantSource clock,
            Duration callBound) {
        this.isAwaited = isAwaited;
        this.watch = watch;
        this.plans = plans;
        this.gateway = gateway;
        this.proposer = proposer;
        this.clock = clock;
        this.callBound = callBound;
    }

    /** A period during which this node is, or is not, the leader; compared by identity. */
    private static final class Term {
        final boolean leads;

        Term(boolean leads) {
            this.leads = leads;
        }
    }

    private sealed interface Event {
        record Applied(List<Effect> effects) implements Event {}

        record Ended(Term term, Call call, CallResult result) implements Event {}

        record Submitted(
                Term term, BranchKey branch, @Nullable Reply reply) implements Event {}

        record TermChanged() implements Event {}
    }

    void start() {
        loop = Loop.start(Thread.ofPlatform().name("dispatch").daemon(), this::step, this::startAgain);
    }

    @Override
    public void applied(List<Effect> effects, CoordinatorState after) {
        latest = after;
        if (term.leads && !effects.isEmpty()) {
            offer(new Event.Applied(effects));
        }
    }

    @Override
    public void leading(CoordinatorState state) {
        latest = state;
        term = new Term(true);
        offer(new Event.TermChanged());
    }

    @Override
    public void notLeading() {
        if (term.leads) {
            term = new Term(false);
            offer(new Event.TermChanged());
        }
    }

    private void offer(Event event) {
        if (!events.offer(event)) {
            missedEvents = true;
        }
    }

    /** Restarts delivery from the state. */
    private void startAgain() {
        planned = new Term(false);
        drop();
    }

    private void step() throws InterruptedException {
        long now = clock.millis();
        long wait = deliveries == null ? IDLE_MILLIS : Math.clamp(deliveries.wakeAt() - now, 0, IDLE_MILLIS);
        Event event = events.poll(wait, TimeUnit.MILLISECONDS);
        followTerm();
        DeliveryTerm current = deliveries;
        if (current == null) {
            return;
        }
        for (; event != null; event = events.poll()) {
            take(current, event, clock.millis());
        }
        if (missedEvents) {
            missedEvents = false;
            current.missed(latest, clock.millis());
        }
        DeliveryPlan.Work work = current.next(clock.millis(), latest);
        work.reports().forEach(report -> submit(planned, report));
        work.calls().forEach(call -> begin(planned, call));
    }

    private void followTerm() {
        Term now = term;
        if (planned == now) {
            return;
        }
        planned = now;
        drop();
        if (now.leads) {
            deliveries = new DeliveryTerm(plans.get(), latest, clock.millis());
            log.atInfo()
                    .addKeyValue("unfinished", latest.table().unfinished().size())
                    .log("Delivery starts");
        }
    }

    private void drop() {
        calls.forEach(Thread::interrupt);
        if (deliveries != null) {
            deliveries.abandon();
            deliveries = null;
        }
    }

    private void take(DeliveryTerm current, Event event, long now) {
        switch (event) {
            case Event.Applied applied -> current.applied(applied.effects(), now);
            case Event.Ended ended -> {
                if (ended.term() == planned) {
                    current.ended(ended.call(), ended.result(), now).forEach(report -> submit(planned, report));
                    tell(current, ended.call());
                }
            }
            case Event.Submitted submitted -> {
                if (submitted.term() == planned) {
                    current.submitted(submitted.branch(), submitted.reply(), now);
                }
            }
            case Event.TermChanged changed -> {}
        }
    }

    /** Releases the requests that were waiting only for this call's results, so that they need not wait for the log. */
    private void tell(DeliveryTerm current, Call call) {
        CoordinatorState state = latest;
        for (Delivery delivery : call.deliveries()) {
            // The caller of a transaction with locks waits for the log, so that its next request finds them released.
            if (watch.isWatched(delivery.transaction())
                    && !state.locks().isHolder(delivery.transaction())
                    && state.table().find(delivery.transaction()) instanceof Committing committing
                    && current.isCarriedOut(committing)) {
                watch.carriedOut(committing, state.now());
            }
        }
    }

    private void submit(Term of, DeliveryPlan.Report report) {
        boolean releasesLocks = report.command() instanceof Command.Acknowledge acknowledge
                && latest.locks().isHolder(acknowledge.id());
        CompletableFuture<Reply> recorded = releasesLocks || isAwaited.getAsBoolean()
                ? proposer.submit(report.command())
                : proposer.submitWithOthers(report.command());
        var unused = recorded.whenComplete((reply, failure) -> {
            if (report.awaited() != null) {
                offer(new Event.Submitted(of, report.awaited(), failure == null ? reply : null));
            }
        });
    }

    private void begin(Term of, Call call) {
        Thread caller = Thread.ofVirtual().name("deliver").unstarted(() -> {
            CallResult result = new CallResult.NotReached("this node does not lead any more");
            try {
                if (term == of && !closed) {
                    result = gateway.post(call.callback(callBound));
                }
            } catch (RuntimeException | Error broken) {
                result = new CallResult.NotCalled("the call failed unexpectedly: " + broken);
                log.atError().setCause(broken).log("A call to a participant failed unexpectedly");
            } finally {
                calls.remove(Thread.currentThread());
                hand(new Event.Ended(of, call, result));
            }
        });
        calls.add(caller);
        caller.start();
    }

    /**
     * Enqueues a call's result. It must not be lost during its term, or the target's queue would wait for it forever.
     */
    private void hand(Event.Ended ended) {
        boolean handed = false;
        while (!handed && term == ended.term() && !closed) {
            try {
                handed = events.offer(ended, IDLE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException again) {
                log.atTrace().setCause(again).log("the end of a call is handed over although it was broken off");
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        calls.forEach(Thread::interrupt);
        Loop running = loop;
        if (running != null) {
            running.close();
        }
    }
}

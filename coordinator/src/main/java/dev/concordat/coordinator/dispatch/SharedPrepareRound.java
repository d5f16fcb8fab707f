package dev.concordat.coordinator.dispatch;

import dev.concordat.coordinator.runtime.SharedVoting;
import dev.concordat.coordinator.runtime.StateView;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the orders of a {@link SharedVotePlan}, each on its own virtual thread, and cancels those that are late. */
final class SharedPrepareRound implements SharedVoting {

    private static final Logger LOGGER = LoggerFactory.getLogger(SharedPrepareRound.class);

    private final StateView view;
    private final Gateway gateway;
    private final CircuitBreakers circuitBreakers;
    private final DispatchSettings settings;
    private final InstantSource clock;

    private record Completed(ParticipantCall order, CallResult result) {}

    SharedPrepareRound(
            StateView view,
            Gateway gateway,
            CircuitBreakers circuitBreakers,
            DispatchSettings settings,
            InstantSource clock) {
        this.view = view;
        this.gateway = gateway;
        this.circuitBreakers = circuitBreakers;
        this.settings = settings;
        this.clock = clock;
    }

    @Override
    public void requestVotes(List<Request> requests) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        SharedVotePlan plan = new SharedVotePlan(requests);
        BlockingQueue<Completed> results = new LinkedBlockingQueue<>();
        List<Thread> threads = plan
                .orders(
                        view.applied(),
                        clock.millis(),
                        circuitBreakers,
                        settings.maxBatch(),
                        ThreadLocalRandom.current())
                .stream()
                .map(order -> Thread.ofVirtual().name("prepare").start(() -> send(order, results)))
                .toList();
        try {
            for (int open = threads.size(); open > 0 && !plan.isComplete(); open--) {
                Completed completed = results.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (completed == null) {
                    return;
                }
                plan.onResult(completed.order(), completed.result());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    private void send(ParticipantCall order, Queue<Completed> results) {
        try {
            results.add(new Completed(order, gateway.post(order)));
        } catch (RuntimeException e) {
            LOGGER.atError().setCause(e).log("A call to a participant failed unexpectedly");
            results.add(new Completed(order, new CallResult.NotCalled("the call failed unexpectedly: " + e)));
        }
    }
}

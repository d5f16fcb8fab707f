package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.transaction.Lock;
import dev.concordat.coordinator.transaction.LockHolder;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.coordinator.transaction.LockResult;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.LockName;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A client that repeatedly takes a timed lock, may pause beyond its ttl, writes with its token, and releases it. */
final class TimedLockUser {

    /** Transactions contend for these too. */
    static final List<LockName> NAMES = List.of(new LockName("a"), new LockName("b"));

    private static final long BUDGET = 4_000;

    private final SimulationContext context;
    private final SimulatedClient client;
    private final String name;

    TimedLockUser(SimulationContext context, String name) {
        this.context = context;
        this.client = new SimulatedClient(context, Network.CALLERS);
        this.name = name;
    }

    void acquire(int rounds) {
        if (rounds == 0 || context.faults.healed()) {
            return;
        }
        LockOperation.Acquire acquire = new LockOperation.AcquireTimed(
                NAMES.get(context.random.nextInt(NAMES.size())),
                new LockHolder.Timed(name + rounds, Header.ANONYMOUS),
                Duration.ofMillis(context.between(100, 1_000)),
                Duration.ofMillis(context.between(0, 2_000)));
        send((node, reply) -> node.acquire(acquire, reply), result -> {
            if (result.value() instanceof Reply.OfLocks reply && reply.result() instanceof LockResult.Granted granted) {
                context.eventQueue.after(
                        context.between(1, context.oneIn(3) ? 3_000 : 100),
                        () -> use(granted.locks().getFirst(), rounds));
            } else {
                acquire(rounds - 1);
            }
        });
    }

    private void use(Lock lock, int rounds) {
        context.checks.writes(lock);
        LockOperation release = new LockOperation.Release(lock.name(), lock.token(), Header.ANONYMOUS, null);
        send(
                (node, reply) -> node.apply(new Command.Locking(context.random.nextLong(), release), reply),
                result -> acquire(rounds - 1));
    }

    private void send(RetryingRequest.Request<Reply> request, Consumer<RetryingRequest.Result<Reply>> callback) {
        new RetryingRequest<>(context, client, () -> true, request, BUDGET, callback).start();
    }
}

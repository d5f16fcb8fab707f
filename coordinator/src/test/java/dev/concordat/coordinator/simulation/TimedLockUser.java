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

    private final World world;
    private final Client client;
    private final String name;

    TimedLockUser(World world, String name) {
        this.world = world;
        this.client = new Client(world, Network.CALLERS);
        this.name = name;
    }

    void acquire(int rounds) {
        if (rounds == 0 || world.faults.healed()) {
            return;
        }
        LockOperation.Acquire acquire = new LockOperation.AcquireTimed(
                NAMES.get(world.random.nextInt(NAMES.size())),
                new LockHolder.Timed(name + rounds, Header.NO_NAME),
                Duration.ofMillis(world.between(100, 1_000)),
                Duration.ofMillis(world.between(0, 2_000)));
        send((node, reply) -> node.acquire(acquire, reply), result -> {
            if (result.value() instanceof Reply.OfLocks reply && reply.result() instanceof LockResult.Granted granted) {
                world.agenda.after(
                        world.between(1, world.oneIn(3) ? 3_000 : 100),
                        () -> use(granted.locks().getFirst(), rounds));
            } else {
                acquire(rounds - 1);
            }
        });
    }

    private void use(Lock lock, int rounds) {
        world.checks.writes(lock);
        LockOperation release = new LockOperation.Release(lock.name(), lock.token(), Header.NO_NAME, null);
        send(
                (node, reply) -> node.apply(new Command.Locking(world.random.nextLong(), release), reply),
                result -> acquire(rounds - 1));
    }

    private void send(Exchange.Request<Reply> request, Consumer<Exchange.Result<Reply>> then) {
        new Exchange<>(world, client, () -> true, request, BUDGET, then).start();
    }
}

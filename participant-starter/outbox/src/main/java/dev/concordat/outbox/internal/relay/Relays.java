package dev.concordat.outbox.internal.relay;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.store.OutboxStore;
import dev.concordat.outbox.internal.store.OutboxStores;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.spi.OutcomeListener;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/** Runs one relay per database and channel, so that an unreachable broker or database delays no other. Thread-safe. */
public final class Relays implements SmartLifecycle, OutcomeListener {

    /** Stops after phase two, and before the brokers' connection factories. */
    private static final int PHASE = Integer.MIN_VALUE + 500;

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(3);

    private final OutboxStores stores;
    private final Channels channels;
    private final RelaySettings settings;
    private final LongAdder published = new LongAdder();
    private final Map<Route, Relay> relays = new ConcurrentHashMap<>();
    private volatile boolean running;
    private @Nullable ScheduledExecutorService supervisor;

    private record Route(OutboxStore store, Channel channel) {}

    /** Creates the relays, which do not run yet. */
    public Relays(OutboxStores stores, Channels channels, RelaySettings settings) {
        this.stores = stores;
        this.channels = channels;
        this.settings = settings;
    }

    /** Returns how many messages this instance has published. */
    public long published() {
        return published.sum();
    }

    @Override
    public void onOutcome(BranchKey branch, boolean committed) {
        if (committed) {
            relays.values().forEach(Relay::wake);
        }
    }

    @Override
    public synchronized void start() {
        running = true;
        channels.setListener(this::supervise);
        if (!channels.all().isEmpty()) {
            stores.locateExisting();
            supervise();
            reconcileRoutes();
        }
    }

    /** A service without a channel gets no table, thread or query. */
    private synchronized void supervise() {
        if (!running || supervisor != null) {
            return;
        }
        ScheduledExecutorService started =
                Executors.newSingleThreadScheduledExecutor(DaemonThreads.numbered("concordat-outbox-"));
        supervisor = started;
        var unused = started.scheduleWithFixedDelay(this::reconcileRoutes, 1, 1, TimeUnit.SECONDS);
    }

    /** Databases and templates can come and go while the application runs. */
    private synchronized void reconcileRoutes() {
        if (!isRunning()) {
            return;
        }
        Set<Route> routes = new HashSet<>();
        stores.withTable().forEach(store -> channels.all().forEach(channel -> routes.add(new Route(store, channel))));
        for (Route route : routes) {
            if (!relays.containsKey(route)) {
                Relay relay = new Relay(route.store(), route.channel(), settings, published);
                relays.put(route, relay);
                relay.start();
            }
        }
        relays.forEach((route, relay) -> {
            if (!routes.contains(route)) {
                relay.shutdown();
            }
        });
        relays.keySet().retainAll(routes);
    }

    @Override
    public synchronized void stop() {
        running = false;
        if (supervisor == null) {
            return;
        }
        supervisor.shutdownNow();
        supervisor = null;
        relays.values().forEach(Relay::shutdown);
        long deadline = System.nanoTime() + SHUTDOWN_TIMEOUT.toNanos();
        try {
            for (Relay relay : relays.values()) {
                relay.awaitTermination(deadline);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        relays.clear();
        channels.all().forEach(Channel::close);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}

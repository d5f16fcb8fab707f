package dev.concordat.coordinator.discovery;

import dev.concordat.coordinator.loop.Loop;
import dev.concordat.protocol.internal.discovery.ServiceEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps this node's entry in line with its readiness, on its own thread. A failing registry is logged and retried, and
 * affects nothing else. It stops before the web server, so that services stop using the node first.
 */
public final class Registration implements SmartLifecycle {

    /** An election makes every node unready for a moment, which must not empty the registry. */
    private static final int UNREADY_CHECKS = 2;

    private static final Duration SHUTDOWN_WAIT = Duration.ofSeconds(3);
    private static final Logger LOGGER = LoggerFactory.getLogger(Registration.class);

    private final Registrar registrar;
    private final Supplier<ServiceEntry> entry;
    private final BooleanSupplier ready;
    private final Duration interval;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile @Nullable Loop loop;
    private State state = State.ABSENT;
    private int unreadyChecks;

    private enum State {
        ABSENT,
        REGISTERED,
        /** The last attempt failed, so the entry may or may not exist. */
        FAILING
    }

    /**
     * Creates a registration that can be started once.
     *
     * @param entry called only after the start, when the node's port is known
     * @param interval the time between checks and renewals
     */
    public Registration(Registrar registrar, Supplier<ServiceEntry> entry, BooleanSupplier ready, Duration interval) {
        this.registrar = registrar;
        this.entry = entry;
        this.ready = ready;
        this.interval = interval;
    }

    @Override
    public void start() {
        loop = Loop.start(Thread.ofPlatform().name("discovery").daemon(), this::step);
    }

    private void step() throws InterruptedException {
        if (stopping.await(interval.toMillis(), TimeUnit.MILLISECONDS)) {
            deregister();
            stopped.countDown();
            Thread.sleep(interval);
        } else if (ready.getAsBoolean()) {
            unreadyChecks = 0;
            register();
        } else if (++unreadyChecks >= UNREADY_CHECKS) {
            deregister();
        }
    }

    private void register() throws InterruptedException {
        try {
            registrar.ensureRegistered(entry.get());
            if (state != State.REGISTERED) {
                LOGGER.atInfo().addKeyValue("url", entry.get().url()).log("Registered in the service registry");
            }
            state = State.REGISTERED;
        } catch (IOException e) {
            if (state != State.FAILING) {
                LOGGER.atWarn()
                        .addKeyValue("problem", e.getMessage())
                        .addKeyValue("remedy", "check the registry and concordat.discovery.*")
                        .log("Could not register in the service registry; retrying");
            }
            state = State.FAILING;
        }
    }

    private void deregister() throws InterruptedException {
        if (state == State.ABSENT) {
            return;
        }
        state = State.ABSENT;
        try {
            registrar.remove(entry.get());
            LOGGER.info("Left the service registry");
        } catch (IOException e) {
            LOGGER.atWarn()
                    .addKeyValue("problem", e.getMessage())
                    .log("Could not leave the service registry; the entry will expire");
        }
    }

    @Override
    public void stop() {
        Loop running = loop;
        if (running == null) {
            return;
        }
        loop = null;
        stopping.countDown();
        try (running) {
            if (!stopped.await(SHUTDOWN_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOGGER.warn("The service registry did not respond before the shutdown; the entry will expire");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return loop != null;
    }
}

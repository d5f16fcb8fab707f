package dev.concordat.coordinator.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.protocol.internal.discovery.ServiceEntry;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RegistrationTest {

    private static final ServiceEntry ENTRY = new ServiceEntry("c.n1", URI.create("http://127.0.0.1:8700"), Map.of());

    private final AtomicBoolean ready = new AtomicBoolean();
    private final AtomicInteger checks = new AtomicInteger();
    private final FakeRegistry registry = new FakeRegistry();
    private final Registration registration = new Registration(
            registry, () -> ENTRY, () -> checks.incrementAndGet() > 0 && ready.get(), Duration.ofMillis(5));

    private static final class FakeRegistry implements Registrar {
        final AtomicInteger failures = new AtomicInteger();
        volatile boolean listed;
        volatile boolean down;

        @Override
        public void ensureRegistered(ServiceEntry entry) throws IOException {
            if (down) {
                failures.incrementAndGet();
                throw new IOException("down");
            }
            listed = true;
        }

        @Override
        public void remove(ServiceEntry entry) {
            listed = false;
        }
    }

    @AfterEach
    void stop() {
        registration.stop();
    }

    @Test
    void nodeIsListedOnlyWhileItIsReadyAndRunning() {
        registration.start();
        await().until(() -> checks.get() > 3);
        assertThat(registry.listed).isFalse();

        for (boolean state : List.of(true, false, true)) {
            ready.set(state);
            await().until(() -> registry.listed == state);
        }

        registration.stop();
        assertThat(registry.listed).isFalse();
    }

    @Test
    void registersOnceTheRegistryIsBack() {
        registry.down = true;
        ready.set(true);
        registration.start();
        await().until(() -> registry.failures.get() > 2);

        registry.down = false;

        await().until(() -> registry.listed);
    }
}

package dev.concordat.coordinator.discovery;

import dev.concordat.protocol.internal.discovery.ServiceEntry;
import java.io.IOException;
import java.time.Duration;

/** Maintains one entry in a registry. The entry expires if the process dies. Called by one thread at a time. */
public interface Registrar {

    /** How long an entry outlives its last renewal. */
    Duration TTL = Duration.ofSeconds(10);

    /** Renews the entry, and creates it if the registry does not have it, for whatever reason. */
    void ensureRegistered(ServiceEntry entry) throws IOException, InterruptedException;

    /** Removes the entry if it exists, and releases all resources. {@link #ensureRegistered} may be called again afterwards. */
    void remove(ServiceEntry entry) throws IOException, InterruptedException;
}

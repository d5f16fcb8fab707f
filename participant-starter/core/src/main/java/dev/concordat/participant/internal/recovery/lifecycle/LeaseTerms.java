package dev.concordat.participant.internal.recovery.lifecycle;

import dev.concordat.participant.internal.recovery.Lease;
import dev.concordat.protocol.LeaseRequest;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds this instance's lease from its databases and its web server, as far as they exist yet. Thread-safe. */
public final class LeaseTerms implements Lease.Terms {

    private final LocalDatabases databases;
    private final BooleanSupplier hasOtherResources;
    private final Supplier<@Nullable String> url;
    private final String channel;
    private final Duration ttl;
    private volatile boolean started;

    public LeaseTerms(
            LocalDatabases databases,
            BooleanSupplier hasOtherResources,
            Supplier<@Nullable String> url,
            String channel,
            Duration ttl) {
        this.databases = databases;
        this.hasOtherResources = hasOtherResources;
        this.url = url;
        this.channel = channel;
        this.ttl = ttl;
    }

    /** Records that the web server, if there is one, is now listening. */
    public void onApplicationStarted() {
        started = true;
    }

    @Override
    public @Nullable LeaseRequest request() {
        // An instance without a resource could finish no branch of the other instances.
        return databases.isEmpty() && !hasOtherResources.getAsBoolean()
                ? null
                : new LeaseRequest(started ? url.get() : null, ttl, channel, databases.references());
    }
}

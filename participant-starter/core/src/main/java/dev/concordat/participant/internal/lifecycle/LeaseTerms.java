package dev.concordat.participant.internal.lifecycle;

import dev.concordat.participant.internal.jdbc.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.recovery.Lease;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.LeaseRequest;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds this instance's lease from its databases and its web server, as far as they exist yet. Thread-safe. */
public final class LeaseTerms implements Lease.Terms {

    private static final int MAX_DATABASES = 256;

    private final DataSourceRegistry arrivals;
    private final Supplier<@Nullable String> url;
    private final @Nullable String channel;
    private final Duration ttl;
    private volatile boolean started;

    /** @param channel null to receive callbacks */
    public LeaseTerms(
            DataSourceRegistry arrivals, Supplier<@Nullable String> url, @Nullable String channel, Duration ttl) {
        this.arrivals = arrivals;
        this.url = url;
        this.channel = channel;
        this.ttl = ttl;
    }

    /** Records that the web server, if there is one, is now listening. */
    public void applicationStarted() {
        started = true;
    }

    @Override
    public boolean mayGetUrl() {
        return !started;
    }

    @Override
    public @Nullable LeaseRequest request() {
        List<DataSourceRegistry.Member> members = arrivals.members();
        String own = started ? url.get() : null;
        // An instance without a database could finish no branch of the other instances.
        return members.isEmpty() || (own == null && channel == null)
                ? null
                : new LeaseRequest(own, ttl, channel, databases(members));
    }

    private static boolean isClone(ConnectionMetadata one, ConnectionMetadata other) {
        return !one.standby()
                && !other.standby()
                && one.database().sharesOriginWith(other.database())
                && !one.database().equals(other.database());
    }

    /**
     * Returns null if a database has not been reached or has no stable id, because an incomplete list could be mistaken
     * for a conflict.
     */
    private static @Nullable List<DatabaseRef> databases(List<DataSourceRegistry.Member> members) {
        Set<DatabaseRef> all = new LinkedHashSet<>();
        for (DataSourceRegistry.Member member : members) {
            ConnectionMetadata known = member.database().introduction().orElse(null);
            if (known == null || !known.database().hasStableTag()) {
                return null;
            }
            String name = "database " + known.name() + " on server "
                    + known.database().server();
            if (members.stream()
                    .flatMap(other -> other.database().introduction().stream())
                    .anyMatch(other -> isClone(other, known))) {
                // Branches in clones end with this tag.
                all.add(new DatabaseRef(known.database().cloneTag(), "a clone"));
            }
            all.add(new DatabaseRef(
                    known.database().tag(),
                    name.substring(0, Math.min(name.length(), 200)).replaceAll("\\p{Cntrl}", "?")));
        }
        return all.size() > MAX_DATABASES ? null : List.copyOf(all);
    }
}

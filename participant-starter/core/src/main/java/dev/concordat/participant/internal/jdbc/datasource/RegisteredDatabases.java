package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.protocol.DatabaseRef;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Presents the databases of a {@link DataSourceRegistry} to the participant's lifecycle. */
public record RegisteredDatabases(DataSourceRegistry registry) implements LocalDatabases {

    private static final int MAX_DATABASES = 256;

    /** The interval between checks while branches wait for slots; about the duration of some transactions. */
    private static final Duration SLOT_CHECK = Duration.ofMillis(20);

    @Override
    public boolean isEmpty() {
        return registry.members().isEmpty();
    }

    @Override
    public void schedule(BackgroundWork work, Duration interval) {
        work.repeat("watch the databases", interval, registry::watch);
        work.repeat("check for free prepared transaction slots", SLOT_CHECK, registry.admission()::lookForSlots);
    }

    @Override
    public void setDraining(boolean draining) {
        registry.members().forEach(member -> member.database().setDraining(draining));
    }

    private static boolean isClone(ConnectionMetadata one, ConnectionMetadata other) {
        return !one.standby()
                && !other.standby()
                && one.database().sharesOriginWith(other.database())
                && !one.database().equals(other.database());
    }

    /** Returns null if a database has not been reached or has no stable id: an incomplete list could be mistaken for a conflict. */
    @Override
    public @Nullable List<DatabaseRef> references() {
        List<Member> members = registry.members();
        Set<DatabaseRef> all = new LinkedHashSet<>();
        for (Member member : members) {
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
        return all.isEmpty() || all.size() > MAX_DATABASES ? null : List.copyOf(all);
    }
}

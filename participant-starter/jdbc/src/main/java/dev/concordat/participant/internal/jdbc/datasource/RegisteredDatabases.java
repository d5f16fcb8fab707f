package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.branch.PreparedBranches;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.recovery.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Presents the databases of a {@link DataSourceRegistry} to the participant's lifecycle. */
public final class RegisteredDatabases implements LocalDatabases {

    private static final int MAX_DATABASES = 256;

    /** The interval between checks while branches wait for slots; about the duration of some transactions. */
    private static final Duration SLOT_CHECK_INTERVAL = Duration.ofMillis(20);

    private final DataSourceRegistry registry;

    public RegisteredDatabases(DataSourceRegistry registry) {
        this.registry = registry;
    }

    @Override
    public boolean isEmpty() {
        return registry.readableEntries().isEmpty();
    }

    @Override
    public void schedule(BackgroundWork work, Duration interval) {
        work.repeat("watch the databases", interval, registry::checkDatabases);
        work.repeat(
                "check for free prepared transaction slots", SLOT_CHECK_INTERVAL, registry.admission()::scanOnShortage);
    }

    @Override
    public void setDraining(boolean draining) {
        registry.entries().forEach(entry -> entry.database().setDraining(draining));
    }

    @Override
    public Stream<BranchScope> heldScopes() {
        return registry.entries().stream().flatMap(entry -> entry.held().admission().scopes().stream());
    }

    @Override
    public Stream<BranchScope> waitingScopes() {
        return registry.entries().stream().flatMap(entry -> entry.held().admission().waitingScopes().stream());
    }

    @Override
    public void abortHeld(TransactionId transaction, String reason) {
        registry.entries().forEach(entry -> entry.held().abortAll(transaction, reason));
    }

    @Override
    public boolean hasPrepared(TransactionId transaction) {
        return registry.entries().stream()
                .anyMatch(entry -> hasPrepared(entry.database().resource().branches(), transaction));
    }

    /** Queries the database, because another instance may have finished the branch. */
    private static boolean hasPrepared(PreparedBranches branches, TransactionId transaction) {
        return branches.gidCache().keys(key -> key.transaction().equals(transaction)).stream()
                .anyMatch(key -> branches.store().find(branches.owner(), key).isPresent());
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
        List<DatabaseEntry> members = registry.readableEntries();
        Set<DatabaseRef> all = new LinkedHashSet<>();
        for (DatabaseEntry entry : members) {
            ConnectionMetadata metadata = entry.database().metadata().orElse(null);
            if (metadata == null || !metadata.database().hasStableTag()) {
                return null;
            }
            String name = "database " + metadata.name() + " on server "
                    + metadata.database().server();
            if (members.stream()
                    .flatMap(other -> other.database().metadata().stream())
                    .anyMatch(other -> isClone(other, metadata))) {
                // Branches in clones end with this tag.
                all.add(new DatabaseRef(metadata.database().cloneTag(), "a clone"));
            }
            all.add(new DatabaseRef(
                    metadata.database().tag(),
                    name.substring(0, Math.min(name.length(), 200)).replaceAll("\\p{Cntrl}", "?")));
        }
        return all.isEmpty() || all.size() > MAX_DATABASES ? null : List.copyOf(all);
    }
}

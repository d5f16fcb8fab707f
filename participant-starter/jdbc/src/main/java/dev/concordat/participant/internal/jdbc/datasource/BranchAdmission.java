package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.jdbc.dialect.SqlStates;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * Decides whether branches may begin in the participating databases, based on the contact with the coordinators and on
 * the free prepared-transaction slots, which it checks. Thread-safe.
 */
public final class BranchAdmission {

    private static final Logger LOG = LoggerFactory.getLogger(BranchAdmission.class);

    private final CoordinatorContact contact;
    private final SlotAllocator slots;
    private final Supplier<List<DatabaseEntry>> entries;
    private final Predicate<DatabaseEntry> optional;

    BranchAdmission(
            CoordinatorContact contact,
            SlotAllocator slots,
            Supplier<List<DatabaseEntry>> entries,
            Predicate<DatabaseEntry> optional) {
        this.contact = contact;
        this.slots = slots;
        this.entries = entries;
        this.optional = optional;
    }

    /**
     * Returns why no database can accept a branch, or null if one can. Waits briefly for a slot. The check is repeated
     * once the branch's database is known. Work that joins a local transaction held open by this instance needs no
     * slot.
     */
    @Nullable
    public String refusal(BranchScope scope) {
        String refusal = contact.of(scope.cluster()).refusal();
        if (refusal != null) {
            return refusal;
        }
        List<DatabaseIdentity> identities = new ArrayList<>();
        for (DatabaseEntry entry : entries.get()) {
            ConnectionMetadata metadata = entry.database().metadata().orElse(null);
            // A database that has not been reached yet may have a free slot.
            if (metadata == null || entry.held().holds(scope.transaction())) {
                return null;
            }
            identities.add(metadata.database());
        }
        return identities.isEmpty()
                ? null
                : slots.refusal(identities, scope.branches().priorBranchCount());
    }

    /**
     * Returns why no branch of a resource may begin, or null if one may. TCC and the outbox store their branches in a database
     * that is not known yet, so the settings of every reachable one must be safe. An unsafe one of the
     * {@link OptionalSources} refuses only its own branches, unless another DataSource shares its database.
     */
    @Nullable
    public String resourceRefusal() {
        for (DatabaseEntry entry : entries.get()) {
            String refusal = entry.guard().lastRefusal();
            if (refusal != null
                    && !entry.database().hasFailedScan()
                    && (!optional.test(entry) || entry.database().hasSeveralPools())) {
                return "DataSource '" + entry.source() + "': " + refusal;
            }
        }
        return null;
    }

    /** Returns whether a new transaction could begin a branch in this database now. */
    public boolean admits(DatabaseEntry entry) {
        return contact.isOpen()
                && !entry.database().isStandby()
                && entry.guard().lastRefusal() == null
                && entry.database()
                        .metadata()
                        .map(metadata -> slots.hasFreeSlot(metadata.database()))
                        .orElse(true);
    }

    /** Checks the database and returns its state. The slot gate is updated with the result too. */
    public DatabaseStatus check(DatabaseEntry entry) {
        ConnectionMetadata metadata = entry.database().metadata().orElse(null);
        return metadata == null ? scan(entry) : slots.scan(metadata.database(), () -> scan(entry));
    }

    private static DatabaseStatus scan(DatabaseEntry entry) {
        List<String> prepared = null;
        entry.database().beforeScan();
        try {
            DatabaseStatus databaseStatus = entry.checker().check();
            prepared = databaseStatus.prepared();
            return databaseStatus;
        } catch (DataAccessException e) {
            if (SqlStates.hasLostConnection(e)) {
                // Otherwise each idle connection to a lost host would first have to fail its validation.
                entry.database().reconnect();
            }
            throw e;
        } finally {
            entry.database().recordScan(prepared);
        }
    }

    /** Blocks until branches are waiting for slots, then checks the servers on which they wait. */
    public void scanOnShortage() {
        try {
            slots.awaitShortage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        for (DatabaseEntry entry : entries.get()) {
            try {
                entry.database()
                        .metadata()
                        .ifPresent(metadata -> slots.scanIfContended(metadata.database(), () -> scan(entry)));
            } catch (DataAccessException e) {
                // Debug only: this can run 50 times a second, and the periodic database check reports the failure.
                LOG.debug(
                        "Could not check a database for free prepared transaction slots, dataSource={}",
                        entry.source(),
                        e);
            }
        }
    }
}

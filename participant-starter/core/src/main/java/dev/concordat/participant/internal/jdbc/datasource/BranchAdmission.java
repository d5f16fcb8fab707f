package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.jdbc.SlotGate;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.Vitals;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import java.util.List;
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
    private final SlotGate slots;
    private final Supplier<List<Member>> members;

    BranchAdmission(CoordinatorContact contact, SlotGate slots, Supplier<List<Member>> members) {
        this.contact = contact;
        this.slots = slots;
        this.members = members;
    }

    /**
     * Returns why no database can accept a branch, or null if one can. Waits briefly for a slot. The check is repeated
     * once the branch's database is known. Work that joins a local transaction held open by this instance needs no
     * slot.
     */
    @Nullable
    public String refusal(BranchScope scope) {
        String refusal = contact.of(scope.cluster()).refusal();
        if (refusal != null || members.get().stream().anyMatch(member -> holds(member, scope))) {
            return refusal;
        }
        List<DatabaseIdentity> known = members.get().stream()
                .flatMap(member -> member.database().introduction().stream())
                .map(ConnectionMetadata::database)
                .toList();
        // A database that has not been reached yet may have a free slot.
        return known.isEmpty() || known.size() < members.get().size()
                ? null
                : slots.refusal(known, scope.branches().before());
    }

    private static boolean holds(Member member, BranchScope scope) {
        return member.database().resource().held().holds(scope.transaction());
    }

    /** Returns whether a new transaction could begin a branch in this database now. */
    public boolean admits(Member member) {
        return contact.isOpen()
                && !member.database().isStandby()
                && member.database()
                        .introduction()
                        .map(known -> slots.admits(known.database()))
                        .orElse(true);
    }

    /** Checks the database and returns its state. The slot gate is updated with the result too. */
    public Vitals examined(Member member) {
        ConnectionMetadata known = member.database().introduction().orElse(null);
        return known == null ? look(member) : slots.look(known.database(), () -> look(member), BranchAdmission::seen);
    }

    private static Vitals look(Member member) {
        List<String> prepared = null;
        try {
            Vitals vitals = member.doctor().examine();
            prepared = vitals.prepared();
            return vitals;
        } finally {
            member.database().saw(prepared);
        }
    }

    /** Blocks until branches are waiting for slots, then checks the servers on which they wait. */
    public void lookForSlots() {
        try {
            slots.awaitShortage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        for (Member member : members.get()) {
            try {
                member.database()
                        .introduction()
                        .ifPresent(known -> slots.glance(known.database(), () -> seen(look(member))));
            } catch (DataAccessException e) {
                // Debug only: this can run 50 times a second, and the periodic database check reports the failure.
                LOG.debug(
                        "Could not check a database for free prepared transaction slots, dataSource={}",
                        member.source(),
                        e);
            }
        }
    }

    /** Without any slots there is nothing to wait for: readers and TCC branches work, and a writer is refused when it prepares. */
    private static SlotGate.Seen seen(Vitals vitals) {
        return new SlotGate.Seen(vitals.slots() == 0 ? Vitals.UNLIMITED : vitals.slots(), vitals.prepared());
    }
}

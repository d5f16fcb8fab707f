package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.autoconfigure.DataSourceRegistry.Member;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.jdbc.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.SlotGate;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.recovery.DatabaseChecker;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * Whether branches may begin in the databases that take part: by what is known of the coordinators, and by the slots for
 * prepared transactions, which it looks at. Thread-safe.
 */
final class BranchAdmission {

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
     * Why a branch can begin in none of them, or null if it can; waits a moment for a slot. Each is asked again when it is known
     * which. Work that joins what is held open here needs no slot.
     */
    @Nullable
    String refusal(BranchScope scope) {
        String refusal = contact.refusal();
        if (refusal != null || members.get().stream().anyMatch(member -> holds(member, scope))) {
            return refusal;
        }
        List<DatabaseIdentity> known = members.get().stream()
                .flatMap(member -> member.database().introduction().stream())
                .map(ConnectionMetadata::database)
                .toList();
        // Of one that was not reached yet nobody knows that it has no slot.
        return known.isEmpty() || known.size() < members.get().size()
                ? null
                : slots.refusal(known, scope.book().before());
    }

    private static boolean holds(Member member, BranchScope scope) {
        return member.database().resource().held().holds(scope.transaction());
    }

    /** Whether a new transaction could have a branch there now. */
    boolean admits(Member member) {
        return contact.isOpen()
                && !member.database().isStandby()
                && member.database()
                        .introduction()
                        .map(known -> slots.admits(known.database()))
                        .orElse(true);
    }

    /** What is found there, which whoever gives out slots learns from too. */
    DatabaseChecker.Vitals examined(Member member) {
        ConnectionMetadata known = member.database().introduction().orElse(null);
        return known == null ? look(member) : slots.look(known.database(), () -> look(member), BranchAdmission::seen);
    }

    private static DatabaseChecker.Vitals look(Member member) {
        List<String> prepared = null;
        try {
            DatabaseChecker.Vitals vitals = member.doctor().examine();
            prepared = vitals.prepared();
            return vitals;
        } finally {
            member.database().saw(prepared);
        }
    }

    /** Waits until branches wait for slots, and looks where they do. */
    void lookForSlots() {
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
                // The watch says so, and not fifty times a second.
                LOG.debug(
                        "Could not check a database for free prepared transaction slots, dataSource={}",
                        member.source(),
                        e);
            }
        }
    }

    private static SlotGate.Seen seen(DatabaseChecker.Vitals vitals) {
        return new SlotGate.Seen(vitals.slots(), vitals.prepared());
    }
}

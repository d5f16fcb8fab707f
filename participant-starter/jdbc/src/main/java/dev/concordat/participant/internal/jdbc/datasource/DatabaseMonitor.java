package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;

/** Runs the periodic checks of the registered databases. */
final class DatabaseMonitor {

    private final Databases databases;
    private final DatabaseEntries entries;
    private final BranchAdmission admission;
    private final PromotionMonitor promotions;

    DatabaseMonitor(Databases databases, DatabaseEntries entries, BranchAdmission admission) {
        this.databases = databases;
        this.entries = entries;
        this.admission = admission;
        this.promotions = new PromotionMonitor(databases, System::nanoTime);
    }

    void warnIfStandby(DatabaseEntry entry) {
        if (entry.database().isStandby()) {
            promotions.warnAbout(entry.database());
        }
    }

    void pollStandbys() {
        promotions.poll(entries.all().stream()
                .map(DatabaseEntry::database)
                .filter(ParticipatingDatabase::isStandby)
                .toList());
    }

    /** Checks each database that is due. An unreachable one does not prevent the others from being checked. */
    void checkParticipating() {
        RuntimeException problem = null;
        for (DatabaseEntry entry : entries.participating()) {
            try {
                check(entry);
            } catch (RuntimeException e) {
                problem = e;
            }
        }
        if (problem != null) {
            throw problem;
        }
    }

    /** A branch that is no longer prepared has finished, so the callbacks that wait for its outcome on this instance are run. */
    private void check(DatabaseEntry entry) {
        if (entry.database().isScanDue()) {
            admission.check(entry);
            entry.database().releaseLostSessions();
            if (databases.hasClone(entry.database())) {
                entry.database().refresh();
            }
        }
        entry.database().fireCompletedCallbacks();
        entry.guard().checkIfDue();
    }
}

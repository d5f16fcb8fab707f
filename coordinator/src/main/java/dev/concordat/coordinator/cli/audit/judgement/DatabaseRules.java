package dev.concordat.coordinator.cli.audit.judgement;

import dev.concordat.coordinator.cli.audit.judgement.Finding.Words;
import java.util.ArrayList;
import java.util.List;

/** Reports the reasons why a database could not be audited completely. */
final class DatabaseRules {

    private static final int SHOWN = 20;

    private DatabaseRules() {}

    static List<Finding> judge(DatabaseReading reading) {
        List<Finding> found = new ArrayList<>();
        String database = reading.database();
        if (!reading.hasFence()) {
            found.add(
                    Finding.ofDatabase(
                            Severity.WARNING,
                            Rule.NO_FENCE,
                            database,
                            new Words(
                                    "There is no table concordat_fence here, so the outcomes of branches cannot be verified.",
                                    "If this is a participant's database, name its schema: --database='jdbc:postgresql:…?currentSchema=…'.")));
        }
        if (reading.tccTable() == DatabaseReading.TableAccess.UNREADABLE) {
            found.add(Finding.ofDatabase(
                    Severity.WARNING,
                    Rule.CUT_SHORT,
                    database,
                    new Words(
                            "This role may not read concordat_tcc, so open TCC branches and missing branches are not reported.",
                            "GRANT SELECT ON concordat_tcc to the role of the audit.")));
        }
        if (reading.outboxTable() == DatabaseReading.TableAccess.UNREADABLE) {
            // A note, because the table holds payloads that an auditor may be denied on purpose.
            found.add(Finding.ofDatabase(
                    Severity.NOTE,
                    Rule.CUT_SHORT,
                    database,
                    new Words(
                            "This role may not read concordat_outbox, so held messages are not reported.",
                            "GRANT SELECT ON concordat_outbox to the role of the audit.")));
        }
        if (!reading.unreadable().isEmpty()) {
            found.add(Finding.ofDatabase(
                    Severity.WARNING,
                    Rule.UNREADABLE_NAME,
                    database,
                    new Words(
                            "Prepared transactions with names that no participant generates: "
                                    + some(reading.unreadable()) + ".",
                            "Find out who prepared them; no participant will ever commit or roll them back.")));
        }
        if (reading.foreignRows() > 0) {
            found.add(Finding.ofDatabase(
                    Severity.NOTE,
                    Rule.FOREIGN_ROWS,
                    database,
                    new Words(
                            reading.foreignRows() + " fence rows belong to other clusters and were left out.",
                            "To audit those, name their cluster by --cluster and its coordinators.")));
        }
        if (reading.cutShort()) {
            found.add(Finding.ofDatabase(
                    Severity.WARNING,
                    Rule.CUT_SHORT,
                    database,
                    new Words(
                            "There are more fence rows than one audit reads; the newest "
                                    + reading.fence().size() + " were read, and missing rows are not reported.",
                            "Audit more often, with a shorter --since.")));
        }
        if (reading.preparedCutShort()) {
            found.add(Finding.ofDatabase(
                    Severity.WARNING,
                    Rule.CUT_SHORT,
                    database,
                    new Words(
                            "There are more prepared transactions than one audit reads; the oldest "
                                    + (reading.prepared().size()
                                            + reading.unreadable().size())
                                    + " were read, and missing branches are not reported.",
                            "Let the oldest complete, and audit again.")));
        }
        return found;
    }

    private static String some(List<String> names) {
        String shown = String.join(", ", names.subList(0, Math.min(SHOWN, names.size())));
        return names.size() <= SHOWN ? shown : shown + " and " + (names.size() - SHOWN) + " more";
    }
}

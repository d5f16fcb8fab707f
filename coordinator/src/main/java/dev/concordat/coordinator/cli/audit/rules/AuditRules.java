package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.coordinator.cli.audit.rules.Finding.Description;
import dev.concordat.protocol.TransactionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Evaluates the audit's evidence and returns findings. */
public final class AuditRules {

    private static final Comparator<Finding> WORST_FIRST =
            Comparator.comparing(Finding::severity).reversed();

    private AuditRules() {}

    /** Returns the findings of one pass, worst first. */
    public static List<Finding> evaluate(Evidence evidence) {
        List<Finding> findings = new ArrayList<>();
        Set<String> servers = new TreeSet<>();
        for (DatabaseReading reading : evidence.databases()) {
            DatabaseFindings ofDatabase = new DatabaseFindings(reading.database(), findings::add);
            if (servers.add(reading.server().server())) {
                switch (reading.server()) {
                    case PostgresServerReading server ->
                        PostgresServerRules.evaluate(server, usesTcc(evidence, reading), ofDatabase);
                    case MySqlServerReading server -> server.evaluate(ofDatabase);
                }
                // A note, because the standby may be one that is never promoted.
                reading.server()
                        .replicationRisks()
                        .forEach(risk -> ofDatabase.add(
                                Severity.NOTE, Rule.ASYNCHRONOUS_REPLICATION, risk.describe(), risk.remedy()));
            }
            DatabaseRules.evaluate(reading, ofDatabase);
            reading.prepared().stream()
                    .filter(branch -> !branch.cluster().equals(evidence.cluster()))
                    .forEach(branch -> findings.add(foreign(branch, evidence.cluster())));
        }
        TransactionFacts.of(evidence).forEach(facts -> findings.addAll(TransactionRules.evaluate(facts, evidence)));
        findings.addAll(withoutDatabase(evidence));
        if (evidence.listTruncated()) {
            findings.add(listTruncated());
        }
        findings.sort(WORST_FIRST);
        return List.copyOf(findings);
    }

    private static boolean usesTcc(Evidence evidence, DatabaseReading onServer) {
        return evidence.databases().stream()
                .filter(reading ->
                        reading.server().server().equals(onServer.server().server()))
                .allMatch(reading -> reading.tccTable() != DatabaseReading.TableAccess.ABSENT);
    }

    private static Finding foreign(PreparedBranch branch, String cluster) {
        return Finding.waiting(
                Rule.FOREIGN_CLUSTER,
                branch,
                new Description(
                        "It is prepared for the coordinators of cluster " + branch.cluster()
                                + ", and this is an audit of cluster " + cluster + ".",
                        "Audit that cluster: --cluster=" + branch.cluster() + " with its coordinators."));
    }

    private static Finding listTruncated() {
        return new Finding(
                Severity.WARNING,
                new Finding.Subject(Rule.CUT_SHORT, null, null, null, null),
                null,
                new Description(
                        "The coordinators have more transactions in this period than one audit lists; the newest"
                                + " were checked.",
                        "Audit more often, with a shorter --since."));
    }

    private static List<Finding> withoutDatabase(Evidence evidence) {
        return participantsWithoutDatabase(evidence).entrySet().stream()
                .map(missing -> new Finding(
                        isDecided(evidence, missing.getValue()) ? Severity.WARNING : Severity.NOTE,
                        new Finding.Subject(Rule.DATABASE_NOT_GIVEN, null, null, null, missing.getKey()),
                        null,
                        new Description(
                                "The given databases contain no trace of participant " + missing.getKey()
                                        + ", so its branches are not checked.",
                                "Name its database with --database. If it is given, its fence table is empty: check"
                                        + " whether it was restored or rows were deleted.")))
                .toList();
    }

    /**
     * Returns one transaction, preferably a decided one, for each participant that has no trace in any given database.
     */
    private static SortedMap<String, TransactionId> participantsWithoutDatabase(Evidence evidence) {
        SortedMap<String, TransactionId> missing = new TreeMap<>();
        evidence.statuses().forEach((transaction, status) -> {
            if (status instanceof ReportedStatus.Known known) {
                known.view().branches().stream()
                        .filter(branch -> "prepared".equals(branch.vote()))
                        .filter(branch -> BranchName.of(transaction.value(), branch.branch(), branch.participant())
                                .isInDatabase())
                        .map(branch -> branch.participant())
                        .filter(participant ->
                                evidence.participantDatabases().of(participant).isEmpty())
                        .forEach(participant -> missing.merge(
                                participant,
                                transaction,
                                (current, next) -> isDecided(evidence, current) ? current : next));
            }
        });
        return missing;
    }

    private static boolean isDecided(Evidence evidence, TransactionId transaction) {
        return evidence.statuses().get(transaction) instanceof ReportedStatus.Known known
                && known.view().decision() != null;
    }

    /** Returns the transactions to check again before their findings are reported. */
    public static SortedSet<TransactionId> suspects(Evidence evidence, List<Finding> findings) {
        SortedSet<TransactionId> suspects = transactionsOf(findings);
        suspects.addAll(participantsWithoutDatabase(evidence).values());
        return suspects;
    }

    private static SortedSet<TransactionId> transactionsOf(List<Finding> findings) {
        return findings.stream()
                .map(finding -> finding.subject().transaction())
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the findings that two passes confirm. A first-pass finding about a transaction or a missing database is
     * kept only if the second pass has it too, and is reported in its second-pass form. Every second-pass violation is
     * also kept if its transaction had any violation in the first pass, because a violation can move to another rule.
     * All other first-pass findings are kept.
     */
    public static List<Finding> confirmed(List<Finding> first, List<Finding> second) {
        Set<Finding.Subject> firstSubjects =
                first.stream().map(Finding::subject).collect(Collectors.toSet());
        Set<TransactionId> violated =
                transactionsOf(first.stream().filter(AuditRules::isViolation).toList());
        Map<Finding.Subject, Finding> reconfirmed = new LinkedHashMap<>();
        second.stream()
                .filter(AuditRules::needsSecondPass)
                .filter(finding -> firstSubjects.contains(finding.subject())
                        || (isViolation(finding)
                                && finding.subject().transaction() != null
                                && violated.contains(finding.subject().transaction())))
                .forEach(finding -> reconfirmed.putIfAbsent(finding.subject(), finding));
        return Stream.concat(first.stream().filter(finding -> !needsSecondPass(finding)), reconfirmed.values().stream())
                .sorted(WORST_FIRST)
                .toList();
    }

    private static boolean needsSecondPass(Finding finding) {
        return finding.subject().transaction() != null || finding.subject().rule() == Rule.DATABASE_NOT_GIVEN;
    }

    private static boolean isViolation(Finding finding) {
        return finding.severity() == Severity.VIOLATION;
    }
}

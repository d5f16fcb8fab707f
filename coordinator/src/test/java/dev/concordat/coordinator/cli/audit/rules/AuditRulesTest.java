package dev.concordat.coordinator.cli.audit.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.internal.PostgresReplication;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests every audit rule with two tables: cases that must produce a finding, and similar cases that must not. */
class AuditRulesTest {

    /** A case that produces a finding of this severity. */
    record FindingCase(Rule rule, Severity severity, String when, EvidenceBuilder scene) {
        @Override
        public String toString() {
            return rule + " when " + when;
        }
    }

    /** A case that produces no finding. */
    record CleanCase(Rule rule, String when, EvidenceBuilder scene) {
        @Override
        public String toString() {
            return "no " + rule + " when " + when;
        }
    }

    private static FindingCase violation(Rule rule, String when, EvidenceBuilder scene) {
        return new FindingCase(rule, Severity.VIOLATION, when, scene);
    }

    private static FindingCase warning(Rule rule, String when, EvidenceBuilder scene) {
        return new FindingCase(rule, Severity.WARNING, when, scene);
    }

    private static FindingCase inDoubt(Rule rule, String when, EvidenceBuilder scene) {
        return new FindingCase(rule, Severity.IN_DOUBT, when, scene);
    }

    private static FindingCase note(Rule rule, String when, EvidenceBuilder scene) {
        return new FindingCase(rule, Severity.NOTE, when, scene);
    }

    /** Returns a scene whose decision covers both branches, each in the given state. */
    private static EvidenceBuilder pair(String state) {
        return new EvidenceBuilder().branch("1", "bank-a", "prepared", state).branch("2", "bank-b", "prepared", state);
    }

    private static EvidenceBuilder half() {
        return new EvidenceBuilder().work("a", "1", "bank-a").tombstone("b", "2", "bank-b");
    }

    private static EvidenceBuilder half(String state) {
        return pair(state).work("a", "1", "bank-a").tombstone("b", "2", "bank-b");
    }

    private static PostgresServerReading with(
            boolean fsync, boolean pages, String commit, int slots, int used, long age) {
        return new PostgresServerReading(
                "127.0.0.1:5432",
                EvidenceBuilder.CREATED,
                fsync,
                pages,
                commit,
                slots,
                used,
                age,
                200_000_000,
                List.of());
    }

    static Stream<FindingCase> contradictions() {
        return Stream.of(
                violation(
                        Rule.HALF_COMMITTED,
                        "decided to commit both",
                        half("committed").committed()),
                violation(
                        Rule.HALF_COMMITTED, "decided to abort", half("aborted").aborted()),
                violation(Rule.HALF_COMMITTED, "decided to abort without naming any", half().aborted()),
                warning(Rule.HALF_COMMITTED, "active", half("prepared").active()),
                warning(Rule.HALF_COMMITTED, "forgotten", half().forgotten()),
                warning(Rule.HALF_COMMITTED, "unknown", half().unknown()),
                violation(
                        Rule.COMMITTED_AGAINST_ABORT,
                        "aborting",
                        half("prepared").aborting()),
                violation(Rule.COMMITTED_AGAINST_ABORT, "not named by the abort", half().aborted()),
                violation(Rule.COMMITTED_UNDECIDED, "active", half("prepared").active()),
                violation(Rule.COMMITTED_UNKNOWN, "unknown", half().unknown()),
                violation(
                        Rule.COMMITTED_OUTSIDE_DECISION,
                        "the decision names another branch",
                        new EvidenceBuilder()
                                .branch("2", "bank-b", "prepared", "committed")
                                .work("a", "1", "bank-a")
                                .committed()),
                violation(
                        Rule.COMMITTED_OUTSIDE_DECISION,
                        "the decision names another participant",
                        new EvidenceBuilder()
                                .branch("1", "bank-b", "prepared", "committed")
                                .work("a", "1", "bank-a")
                                .committed()),
                violation(
                        Rule.ABORTED_AGAINST_COMMIT,
                        "acknowledged",
                        half("committed").committed()),
                violation(
                        Rule.ABORTED_AGAINST_COMMIT,
                        "not delivered",
                        half("prepared").committing()),
                violation(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "the participant's database is known and its fence is older",
                        pair("committed")
                                .work("a", "1", "bank-a")
                                .work("b", "3", "bank-b")
                                .committed()),
                violation(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "the participant's database has old rows only",
                        pair("committed")
                                .work("a", "1", "bank-a")
                                .participantInB("bank-b")
                                .committed()),
                violation(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "no row of the transaction is left anywhere",
                        pair("committed").participantInB("bank-b").committed()),
                violation(
                        Rule.PREPARED_BRANCH_LOST,
                        "its participant is down, and its database has old rows only",
                        pair("prepared")
                                .work("a", "1", "bank-a")
                                .participantInB("bank-b")
                                .committing()),
                violation(
                        Rule.PREPARED_BRANCH_LOST,
                        "the fence begins later",
                        pair("prepared")
                                .work("a", "1", "bank-a")
                                .participantInB("bank-b")
                                .oldestRow(EvidenceBuilder.CREATED.plusSeconds(1))
                                .committing()),
                violation(
                        Rule.PREPARED_AND_ENDED,
                        "committed in the same database",
                        pair("committed")
                                .work("a", "1", "bank-a")
                                .prepared("a", "1", "bank-a", 3)
                                .committed()),
                violation(
                        Rule.PREPARED_AFTER_ACKNOWLEDGEMENT,
                        "the commit is acknowledged",
                        pair("committed").prepared("a", "1", "bank-a", 3).committed()),
                violation(
                        Rule.PREPARED_AFTER_ACKNOWLEDGEMENT,
                        "the abort is acknowledged",
                        pair("aborted").prepared("a", "1", "bank-a", 3).aborted()),
                violation(
                        Rule.PREPARED_AFTER_ACKNOWLEDGEMENT,
                        "nobody knows any more when that was",
                        new EvidenceBuilder()
                                .summary()
                                .branch("1", "bank-a", "prepared", "committed")
                                .prepared("a", "1", "bank-a", 3)
                                .committed()),
                violation(Rule.HAZARD, "a branch is one", pair("hazard").committing()),
                note(
                        Rule.RESOLVED_CONTRADICTION,
                        "against a commit",
                        half("resolved-by-operator").committed()),
                note(
                        Rule.RESOLVED_CONTRADICTION,
                        "against an abort",
                        half("resolved-by-operator").aborted()));
    }

    static Stream<FindingCase> doubts() {
        return Stream.of(
                inDoubt(
                        Rule.IN_DOUBT_UNDECIDED,
                        "active",
                        pair("prepared").prepared("a", "1", "bank-a", 59).active()),
                warning(
                        Rule.IN_DOUBT_UNDECIDED,
                        "active for long",
                        pair("prepared").prepared("a", "1", "bank-a", 60).active()),
                inDoubt(
                        Rule.IN_DOUBT_UNDELIVERED,
                        "committing",
                        pair("prepared").prepared("a", "1", "bank-a", 3).committing()),
                inDoubt(
                        Rule.IN_DOUBT_UNDELIVERED,
                        "nothing is prepared in any database",
                        pair("prepared").committing()),
                warning(
                        Rule.IN_DOUBT_UNDELIVERED,
                        "decided a minute ago",
                        pair("prepared").committing().secondsAfterTheDecision(60)),
                warning(
                        Rule.IN_DOUBT_UNDELIVERED,
                        "an abort waits for a minute",
                        pair("enlisted").aborting().secondsAfterTheDecision(60)),
                inDoubt(
                        Rule.IN_DOUBT_UNDELIVERED,
                        "a refused branch is prepared all the same",
                        new EvidenceBuilder()
                                .refused("1", "bank-a")
                                .prepared("a", "1", "bank-a", 3)
                                .aborted()),
                inDoubt(
                        Rule.IN_DOUBT_LEFT_OUT,
                        "not in the decision",
                        pair("committed").prepared("a", "3", "bank-a", 3).committed()),
                inDoubt(
                        Rule.IN_DOUBT_UNKNOWN,
                        "unknown",
                        new EvidenceBuilder().prepared("a", "1", "bank-a", 3).unknown()),
                warning(
                        Rule.IN_DOUBT_UNKNOWN,
                        "unknown for long",
                        new EvidenceBuilder().prepared("a", "1", "bank-a", 61).unknown()),
                inDoubt(
                        Rule.IN_DOUBT_FORGOTTEN,
                        "forgotten",
                        new EvidenceBuilder().prepared("a", "1", "bank-a", 3).forgotten()),
                inDoubt(
                        Rule.IN_DOUBT_LOST,
                        "lost in a restore",
                        new EvidenceBuilder().prepared("a", "1", "bank-a", 3).lost()),
                inDoubt(
                        Rule.FOREIGN_CLUSTER,
                        "prepared by another",
                        new EvidenceBuilder().preparedBy("other", "a", "1", "bank-a", 3)));
    }

    static Stream<FindingCase> databases() {
        return Stream.of(
                violation(Rule.FSYNC_OFF, "off", new EvidenceBuilder().server(with(false, true, "on", 100, 2, 50))),
                violation(
                        Rule.FULL_PAGE_WRITES_OFF,
                        "off",
                        new EvidenceBuilder().server(with(true, false, "on", 100, 2, 50))),
                warning(
                        Rule.SYNCHRONOUS_COMMIT_OFF,
                        "off",
                        new EvidenceBuilder().server(with(true, true, "off", 100, 2, 50))),
                new FindingCase(
                        Rule.ASYNCHRONOUS_REPLICATION,
                        Severity.NOTE,
                        "a standby",
                        new EvidenceBuilder()
                                .server(new PostgresServerReading(
                                        "127.0.0.1:5432",
                                        EvidenceBuilder.CREATED,
                                        true,
                                        true,
                                        "on",
                                        100,
                                        2,
                                        50,
                                        200_000_000,
                                        PostgresReplication.diagnose("", "on", true, false).stream()
                                                .toList()))),
                warning(Rule.NO_SLOTS, "none", new EvidenceBuilder().server(with(true, true, "on", 0, 0, 0))),
                warning(
                        Rule.SLOTS_SHORT,
                        "19 of 100 are free",
                        new EvidenceBuilder().server(with(true, true, "on", 100, 81, 50))),
                warning(
                        Rule.XID_HORIZON,
                        "beyond half",
                        new EvidenceBuilder().server(with(true, true, "on", 100, 2, 100_000_001))),
                warning(Rule.NO_FENCE, "not found", new EvidenceBuilder().withoutFence()),
                warning(Rule.UNREADABLE_NAME, "half a name", new EvidenceBuilder().unreadable("concordat:x")),
                note(Rule.FOREIGN_ROWS, "one", new EvidenceBuilder().foreignRows(1)),
                warning(Rule.CUT_SHORT, "more rows than are read", new EvidenceBuilder().truncated()),
                warning(Rule.CUT_SHORT, "more is prepared than is read", new EvidenceBuilder().preparedTruncated()),
                warning(Rule.CUT_SHORT, "more transactions than are listed", new EvidenceBuilder().listTruncated()),
                warning(
                        Rule.DATABASE_NOT_GIVEN,
                        "nothing of bank-b was seen",
                        pair("committed").work("a", "1", "bank-a").committed()),
                warning(
                        Rule.DATABASE_NOT_GIVEN,
                        "the decision is not delivered",
                        pair("prepared").prepared("a", "1", "bank-a", 3).committing()),
                note(
                        Rule.DATABASE_NOT_GIVEN,
                        "nothing is decided",
                        pair("prepared").prepared("a", "1", "bank-a", 3).active()));
    }

    static Stream<CleanCase> sound() {
        return Stream.of(
                new CleanCase(Rule.HALF_COMMITTED, "both are committed", whole()),
                new CleanCase(
                        Rule.HALF_COMMITTED,
                        "an operator has resolved it",
                        half("resolved-by-operator").committed()),
                new CleanCase(
                        Rule.HALF_COMMITTED,
                        "the aborted branch was left out of the commit",
                        half().branch("1", "bank-a", "prepared", "committed").committed()),
                new CleanCase(
                        Rule.HALF_COMMITTED,
                        "the aborted branch had nothing to commit",
                        half().branch("1", "bank-a", "prepared", "committed")
                                .branch("2", "bank-b", "read-only", "read-only")
                                .committed()),
                new CleanCase(Rule.COMMITTED_AGAINST_ABORT, "committed", whole()),
                new CleanCase(
                        Rule.COMMITTED_AGAINST_ABORT,
                        "aborted everywhere",
                        new EvidenceBuilder().tombstone("a", "1", "bank-a").aborted()),
                new CleanCase(
                        Rule.COMMITTED_UNDECIDED,
                        "active, a branch refused",
                        new EvidenceBuilder().tombstone("a", "1", "bank-a").active()),
                new CleanCase(
                        Rule.COMMITTED_UNKNOWN,
                        "unknown and aborted",
                        new EvidenceBuilder().tombstone("a", "1", "bank-a").unknown()),
                new CleanCase(
                        Rule.COMMITTED_UNKNOWN,
                        "forgotten",
                        new EvidenceBuilder().work("a", "1", "bank-a").forgotten()),
                new CleanCase(Rule.COMMITTED_OUTSIDE_DECISION, "in the decision", whole()),
                new CleanCase(
                        Rule.ABORTED_AGAINST_COMMIT,
                        "left out of the commit",
                        half().branch("1", "bank-a", "prepared", "committed").committed()),
                new CleanCase(
                        Rule.ABORTED_AGAINST_COMMIT,
                        "it had nothing to commit",
                        half().branch("1", "bank-a", "prepared", "committed")
                                .branch("2", "bank-b", "read-only", "read-only")
                                .committed()),
                new CleanCase(
                        Rule.ABORTED_AGAINST_COMMIT,
                        "decided to abort",
                        half("aborted").aborted()),
                new CleanCase(Rule.ACKNOWLEDGED_WITHOUT_ROW, "the rows are there", whole()),
                new CleanCase(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "not acknowledged",
                        pair("prepared").work("a", "3", "bank-a").committing()),
                new CleanCase(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "the participant's database was not given",
                        pair("committed").work("a", "1", "bank-a").committed()),
                new CleanCase(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "the fence begins later",
                        pair("committed")
                                .work("a", "3", "bank-a")
                                .oldestRow(EvidenceBuilder.CREATED)
                                .committed()),
                new CleanCase(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "not all rows were read",
                        pair("committed").work("a", "3", "bank-a").truncated().committed()),
                new CleanCase(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "not all that is prepared was read",
                        pair("committed")
                                .work("a", "3", "bank-a")
                                .preparedTruncated()
                                .committed()),
                new CleanCase(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "it had nothing to commit",
                        new EvidenceBuilder()
                                .branch("1", "bank-a", "read-only", "read-only")
                                .work("a", "3", "bank-a")
                                .committed()),
                new CleanCase(
                        Rule.ACKNOWLEDGED_WITHOUT_ROW,
                        "it is still prepared, which is told already",
                        pair("committed").prepared("a", "1", "bank-a", 3).committed()),
                new CleanCase(
                        Rule.PREPARED_BRANCH_LOST,
                        "it is prepared, and merely not told yet",
                        pair("prepared")
                                .prepared("a", "1", "bank-a", 3)
                                .prepared("b", "2", "bank-b", 3)
                                .committing()),
                new CleanCase(
                        Rule.PREPARED_BRANCH_LOST,
                        "it is committed and has not acknowledged",
                        pair("prepared")
                                .work("a", "1", "bank-a")
                                .work("b", "2", "bank-b")
                                .committing()),
                new CleanCase(
                        Rule.PREPARED_BRANCH_LOST,
                        "its database was not given",
                        pair("prepared").work("a", "1", "bank-a").committing()),
                new CleanCase(
                        Rule.PREPARED_BRANCH_LOST,
                        "not all that is prepared was read",
                        pair("prepared")
                                .participantInB("bank-a")
                                .work("a", "2", "bank-b")
                                .work("a", "3", "bank-a")
                                .preparedTruncated()
                                .committing()),
                new CleanCase(
                        Rule.PREPARED_BRANCH_LOST,
                        "the decision is to abort",
                        pair("prepared").participantInB("bank-b").aborting()),
                new CleanCase(
                        Rule.PREPARED_AND_ENDED,
                        "another branch has ended",
                        pair("prepared")
                                .work("a", "2", "bank-b")
                                .prepared("a", "1", "bank-a", 3)
                                .committing()),
                new CleanCase(
                        Rule.PREPARED_AFTER_ACKNOWLEDGEMENT,
                        "not acknowledged",
                        pair("prepared").prepared("a", "1", "bank-a", 3).committing()),
                new CleanCase(
                        Rule.PREPARED_AFTER_ACKNOWLEDGEMENT,
                        "refused, which nobody acknowledges",
                        new EvidenceBuilder()
                                .refused("1", "bank-a")
                                .prepared("a", "1", "bank-a", 3)
                                .aborted()),
                new CleanCase(Rule.HAZARD, "committed", whole()),
                new CleanCase(
                        Rule.RESOLVED_CONTRADICTION,
                        "nobody resolved it",
                        half("committed").committed()),
                new CleanCase(Rule.IN_DOUBT_UNDECIDED, "decided", whole()),
                new CleanCase(Rule.IN_DOUBT_UNDELIVERED, "committed", whole()),
                new CleanCase(
                        Rule.IN_DOUBT_UNDELIVERED, "active", pair("prepared").active()),
                new CleanCase(
                        Rule.IN_DOUBT_LEFT_OUT,
                        "in the decision",
                        pair("prepared").prepared("a", "1", "bank-a", 3).committing()),
                new CleanCase(Rule.IN_DOUBT_UNKNOWN, "nothing is prepared", new EvidenceBuilder().unknown()),
                new CleanCase(
                        Rule.IN_DOUBT_UNKNOWN,
                        "prepared by another cluster",
                        new EvidenceBuilder()
                                .preparedBy("other", "a", "1", "bank-a", 3)
                                .unknown()),
                new CleanCase(Rule.IN_DOUBT_FORGOTTEN, "nothing is prepared", new EvidenceBuilder().forgotten()),
                new CleanCase(
                        Rule.IN_DOUBT_FORGOTTEN,
                        "a restore has lost it",
                        new EvidenceBuilder().prepared("a", "1", "bank-a", 3).lost()),
                new CleanCase(
                        Rule.IN_DOUBT_LOST,
                        "too old, and there was no restore",
                        new EvidenceBuilder().prepared("a", "1", "bank-a", 3).forgotten()),
                new CleanCase(
                        Rule.FOREIGN_CLUSTER,
                        "ours",
                        new EvidenceBuilder().prepared("a", "1", "bank-a", 3).unknown()),
                new CleanCase(Rule.FSYNC_OFF, "on", whole()),
                new CleanCase(Rule.ASYNCHRONOUS_REPLICATION, "no standby", whole()),
                new CleanCase(Rule.FULL_PAGE_WRITES_OFF, "on", whole()),
                new CleanCase(
                        Rule.SYNCHRONOUS_COMMIT_OFF,
                        "local",
                        new EvidenceBuilder().server(with(true, true, "local", 100, 2, 50))),
                new CleanCase(Rule.NO_SLOTS, "one", new EvidenceBuilder().server(with(true, true, "on", 1, 0, 0))),
                new CleanCase(
                        Rule.SLOTS_SHORT,
                        "a fifth is free",
                        new EvidenceBuilder().server(with(true, true, "on", 100, 80, 50))),
                new CleanCase(
                        Rule.XID_HORIZON,
                        "half",
                        new EvidenceBuilder().server(with(true, true, "on", 100, 2, 100_000_000))),
                new CleanCase(Rule.NO_FENCE, "found", whole()),
                new CleanCase(Rule.UNREADABLE_NAME, "all are ours", whole()),
                new CleanCase(Rule.FOREIGN_ROWS, "none", whole()),
                new CleanCase(Rule.CUT_SHORT, "all are read", whole()),
                new CleanCase(Rule.DATABASE_NOT_GIVEN, "both are given", whole()),
                new CleanCase(
                        Rule.DATABASE_NOT_GIVEN,
                        "its rows are old",
                        pair("committed")
                                .work("a", "1", "bank-a")
                                .participantInB("bank-b")
                                .committed()),
                new CleanCase(
                        Rule.DATABASE_NOT_GIVEN,
                        "it had nothing to commit",
                        new EvidenceBuilder()
                                .branch("1", "bank-a", "read-only", "read-only")
                                .committed()));
    }

    private static EvidenceBuilder whole() {
        return pair("committed")
                .work("a", "1", "bank-a")
                .work("b", "2", "bank-b")
                .committed();
    }

    @ParameterizedTest
    @MethodSource({"contradictions", "doubts", "databases"})
    void ruleReportsTheFinding(FindingCase findingCase) {
        assertThat(findingCase.scene().findings())
                .filteredOn(finding -> finding.subject().rule() == findingCase.rule())
                .isNotEmpty()
                .allMatch(finding -> finding.severity() == findingCase.severity());
    }

    @ParameterizedTest
    @MethodSource("sound")
    void ruleReportsNoFinding(CleanCase cleanCase) {
        assertThat(cleanCase.scene().findings())
                .noneMatch(finding -> finding.subject().rule() == cleanCase.rule());
    }

    @Test
    void everyRuleAppearsInBothTables() {
        Set<Rule> red = EnumSet.noneOf(Rule.class);
        Stream.of(contradictions(), doubts(), databases())
                .flatMap(table -> table)
                .forEach(entry -> red.add(entry.rule()));
        Set<Rule> green = EnumSet.noneOf(Rule.class);
        sound().forEach(entry -> green.add(entry.rule()));

        assertThat(red).containsExactlyInAnyOrder(Rule.values());
        assertThat(green).containsExactlyInAnyOrder(Rule.values());
    }

    @Test
    void findingOmitsATimeThatIsNoLongerStored() {
        EvidenceBuilder summary = new EvidenceBuilder().summary().branch("1", "bank-a", "prepared", "committed");

        assertThat(summary.participantInB("bank-a").committed().findings())
                .singleElement()
                .satisfies(finding -> assertThat(finding.text())
                        .startsWith("The branch acknowledged that it is committed, and no fence row")
                        .doesNotContain("null"));
    }

    @Test
    void completeCommitProducesNoFinding() {
        assertThat(whole().findings()).isEmpty();
    }

    @Test
    void completeAbortProducesNoFinding() {
        assertThat(pair("aborted")
                        .tombstone("a", "1", "bank-a")
                        .tombstone("b", "2", "bank-b")
                        .aborted()
                        .findings())
                .isEmpty();
    }

    @Test
    void checksAServerWithTwoDatabasesOnce() {
        assertThat(new EvidenceBuilder()
                        .server(with(false, true, "on", 100, 2, 50))
                        .findings())
                .hasSize(1);
    }

    @Test
    void checksBothServersThatShareAnInternalAddress() {
        assertThat(new EvidenceBuilder()
                        .server(with(false, true, "on", 100, 2, 50))
                        .otherServerOfB()
                        .findings())
                .extracting(finding -> finding.subject().database())
                .containsExactly("a", "b");
    }

    @Test
    void doesNotReportBranchesAsMissingFromATruncatedList() {
        assertThat(pair("prepared").committing().findings())
                .anyMatch(finding -> finding.text().contains("In no given database"));
        assertThat(pair("prepared").preparedTruncated().committing().findings())
                .noneMatch(finding -> finding.text().contains("In no given database"));
    }

    @Test
    void keepsAViolationWhoseRuleChangesBetweenScans() {
        List<Finding> first = half("prepared").active().findings();
        List<Finding> second = half("committed").committed().findings();

        assertThat(AuditRules.confirmed(first, second))
                .extracting(finding -> finding.subject().rule())
                .contains(Rule.ABORTED_AGAINST_COMMIT, Rule.HALF_COMMITTED)
                .doesNotContain(Rule.COMMITTED_UNDECIDED);
    }

    @Test
    void doesNotReportAViolationThatWasOnlyADoubtInTheFirstScan() {
        List<Finding> first = pair("prepared").committing().findings();
        List<Finding> second = half("committed").committed().findings();

        assertThat(first).isNotEmpty();
        assertThat(AuditRules.confirmed(first, second)).isEmpty();
    }

    @Test
    void participantFirstSeenInTheSecondScanHasADatabase() {
        EvidenceBuilder before = pair("committed").work("a", "1", "bank-a").committed();
        List<Finding> first = before.findings();

        assertThat(AuditRules.suspects(before.evidence(), first)).containsExactly(EvidenceBuilder.TRANSACTION);
        assertThat(AuditRules.confirmed(first, first)).hasSize(1);
        assertThat(AuditRules.confirmed(first, whole().findings())).isEmpty();
    }

    @Test
    void mergesAParticipantsDatabasesFromBothScans() {
        ParticipantDatabases first =
                new EvidenceBuilder().work("a", "1", "bank-a").evidence().participantDatabases();
        ParticipantDatabases second =
                new EvidenceBuilder().work("b", "1", "bank-a").evidence().participantDatabases();

        assertThat(first.merge(second).of("bank-a")).containsExactly("a", "b");
        assertThat(first.of("bank-a")).containsExactly("a");
    }

    @Test
    void listsOnlySomeOfManyUnreadableNames() {
        EvidenceBuilder scene = new EvidenceBuilder();
        IntStream.range(0, 22).forEach(number -> scene.unreadable("concordat:" + number));

        assertThat(scene.findings())
                .singleElement()
                .satisfies(finding -> assertThat(finding.text())
                        .contains("concordat:19 and 2 more")
                        .doesNotContain("concordat:20"));
    }

    @Test
    void dropsFindingsThatTheSecondScanDoesNotConfirm() {
        List<Finding> first = pair("prepared")
                .prepared("a", "1", "bank-a", 3)
                .prepared("b", "2", "bank-b", 3)
                .committing()
                .findings();

        assertThat(first).hasSize(2);
        assertThat(AuditRules.confirmed(first, whole().findings())).isEmpty();
    }

    @Test
    void dropsFindingsThatOnlyTheSecondScanHas() {
        assertThat(AuditRules.confirmed(List.of(), half("committed").committed().findings()))
                .isEmpty();
    }

    @Test
    void reportsConfirmedFindingsAsOfTheSecondScan() {
        List<Finding> first =
                new EvidenceBuilder().prepared("a", "1", "bank-a", 58).unknown().findings();
        List<Finding> second =
                new EvidenceBuilder().prepared("a", "1", "bank-a", 63).unknown().findings();

        assertThat(AuditRules.confirmed(first, second))
                .singleElement()
                .satisfies(finding -> assertThat(finding.severity()).isEqualTo(Severity.WARNING));
    }

    @Test
    void findingsAboutADatabaseNeedOnlyOneScan() {
        List<Finding> first = new EvidenceBuilder().truncated().findings();

        assertThat(AuditRules.confirmed(first, List.of())).isEqualTo(first);
    }

    @Test
    void theWorstFindingIsTheVerdict() {
        assertThat(Verdict.of(List.of())).isEqualTo(Verdict.CLEAN);
        assertThat(Verdict.of(new EvidenceBuilder()
                        .prepared("a", "1", "bank-a", 3)
                        .unknown()
                        .findings()))
                .isEqualTo(Verdict.CLEAN);
        assertThat(Verdict.of(new EvidenceBuilder()
                        .prepared("a", "1", "bank-a", 60)
                        .unknown()
                        .findings()))
                .isEqualTo(Verdict.WARNINGS);
        assertThat(Verdict.of(half().unknown().findings())).isEqualTo(Verdict.VIOLATIONS);
        assertThat(Stream.of(Verdict.values()).map(Verdict::exitCode)).containsExactly(0, 4, 3);
    }

    @Test
    void namesOfPreparedTransactionsAreReadAsTheStarterWritesThem() {
        assertThat(PreparedBranch.parse(
                        "a",
                        "concordat:west:" + EvidenceBuilder.TRANSACTION + ":2.1:bank-a:29950",
                        Duration.ofSeconds(1),
                        List.of()))
                .hasValueSatisfying(branch -> {
                    assertThat(branch.cluster()).isEqualTo("west");
                    assertThat(branch.name()).isEqualTo(EvidenceBuilder.name("2.1", "bank-a"));
                    assertThat(branch.timeout()).hasMillis(29_950);
                });
        for (String cluster : List.of("", "-west", "we st", "$(reboot)", "w;x", "w\u001b[2J", "w\nx", "x".repeat(64))) {
            assertThat(PreparedBranch.parse(
                            "a",
                            "concordat:" + cluster + ":" + EvidenceBuilder.TRANSACTION + ":1:bank-a:5",
                            Duration.ZERO,
                            List.of()))
                    .as(cluster)
                    .isEmpty();
        }
        for (String other : List.of("concordat:x", "concordat:west:short:1:bank-a:5", "other:west")) {
            assertThat(PreparedBranch.parse("a", other, Duration.ZERO, List.of()))
                    .as(other)
                    .isEmpty();
        }
    }
}

package dev.concordat.coordinator.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.cli.audit.rules.AuditRules;
import dev.concordat.coordinator.cli.audit.rules.BranchName;
import dev.concordat.coordinator.cli.audit.rules.DatabaseReading;
import dev.concordat.coordinator.cli.audit.rules.Evidence;
import dev.concordat.coordinator.cli.audit.rules.FenceRow;
import dev.concordat.coordinator.cli.audit.rules.ParticipantDatabases;
import dev.concordat.coordinator.cli.audit.rules.PostgresServerReading;
import dev.concordat.coordinator.cli.audit.rules.PreparedBranch;
import dev.concordat.coordinator.cli.audit.rules.PurgeHorizon;
import dev.concordat.coordinator.cli.audit.rules.ReportedStatus;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the report texts that an operator reads during an incident. */
class ReportsTest {

    private static final Instant NOW = Instant.parse("2026-12-22T03:00:00Z");
    private static final Map<String, String> URLS = Map.of("bank_b", "jdbc:postgresql://127.0.0.1:5432/bank_b");
    private static final Invocation TYPED = new Invocation("c.jar", List.of(URI.create("http://127.0.0.1:8700/")));

    private final List<PreparedBranch> prepared = new ArrayList<>();
    private final List<FenceRow> fence = new ArrayList<>();
    private final TreeMap<TransactionId, ReportedStatus> words = new TreeMap<>();
    private PurgeHorizon purgeHorizon = PurgeHorizon.OFF;

    private DatabaseReading.TableAccess outbox = DatabaseReading.TableAccess.ABSENT;

    private static TransactionId id(int number) {
        return TransactionId.parse("01JD7V9K2M" + String.format("%016d", number));
    }

    /** Adds branch 2 of bank-b, which has been prepared for the given number of seconds. */
    private void prepared(int number, int seconds, ReportedStatus reportedStatus) {
        prepared.add(new PreparedBranch(
                "bank_b",
                "concordat",
                BranchName.of(id(number).value(), "2", "bank-b"),
                Duration.ofSeconds(30),
                Duration.ofSeconds(seconds),
                List.of(),
                null,
                null,
                null));
        words.put(id(number), reportedStatus);
    }

    private static ReportedStatus committing(int number, String error) {
        Instant then = NOW.minusSeconds(90);
        return new ReportedStatus.Known(new TransactionView(
                id(number).value(),
                null,
                null,
                "committing",
                "commit",
                null,
                null,
                then,
                null,
                then,
                null,
                List.of(new BranchView("2", "bank-b", "prepared", "prepared", 3, error, null, null, null, null, null)),
                List.of(),
                null,
                null,
                null));
    }

    private Evidence evidence() {
        List<DatabaseReading> readings = List.of(new DatabaseReading(
                "bank_b",
                new PostgresServerReading("127.0.0.1:5432", NOW, true, true, "on", 1000, 2, 50, 200_000_000, List.of()),
                prepared,
                List.of(),
                true,
                fence,
                0,
                NOW.minusSeconds(9_000),
                new TreeSet<>(),
                false,
                false,
                DatabaseReading.TableAccess.ABSENT,
                outbox));
        return new Evidence("concordat", NOW, readings, words, ParticipantDatabases.of(readings), false, purgeHorizon);
    }

    private String audited() {
        Evidence evidence = evidence();
        return TextReport.of(new AuditResult(evidence, AuditRules.evaluate(evidence), URLS, TYPED));
    }

    @Test
    void manyBranchesOfOneDeadParticipantAreOneFinding() {
        for (int i = 0; i < 81; i++) {
            prepared(i, 100 + i, committing(i, "no connection"));
        }

        String report = audited();

        assertThat(report)
                .containsOnlyOnce("WARNING  in-doubt-undelivered  81 branches  bank-b  in bank_b  for up to 180 s")
                .contains("The first, transaction " + id(80) + " branch 2: It is prepared")
                .contains("    java -jar c.jar retry " + id(80) + " --coordinator=http://127.0.0.1:8700\n")
                .contains("and 70 more")
                .contains("warnings: 81");
        assertThat(report.lines()).hasSizeLessThan(25);
    }

    @Test
    void reportsOneFindingPerCauseWorstFirst() {
        prepared(1, 100, committing(1, "no connection"));
        prepared(2, 100, committing(2, "retry: disk full"));
        fence.add(new FenceRow("bank_b", BranchName.of(id(3).value(), "1", "bank-b"), true));
        words.put(id(3), new ReportedStatus.Unknown());

        assertThat(audited()
                        .lines()
                        .filter(line -> line.matches("[A-Z]+  .*"))
                        .map(line -> line.replaceAll("  .*", "")))
                .containsExactly("VIOLATION", "WARNING", "WARNING");
    }

    @Test
    void listsTransactionsLostByARestoreWithEvidenceAndSql() {
        ReportedStatus lost = new ReportedStatus.Lost(NOW);
        prepared(1, 700, lost);
        fence.add(new FenceRow("bank_b", BranchName.of(id(1).value(), "1", "bank-a"), true));
        prepared(2, 600, lost);

        LostReport report = new LostReport(evidence(), NOW, URLS, Map.of());

        assertThat(report.verdict().exitCode()).isEqualTo(4);
        assertThat(report.text())
                .contains("transaction " + id(1) + " was COMMITTED: branch 1 of bank-a is committed in bank_b")
                .contains("    COMMIT PREPARED 'concordat:concordat:" + id(1) + ":2:bank-b:30000';\n")
                .doesNotContain("ROLLBACK PREPARED 'concordat:concordat:" + id(1))
                .contains("transaction " + id(2) + " took effect NOWHERE")
                .contains("    ROLLBACK PREPARED 'concordat:concordat:" + id(2) + ":2:bank-b:30000';\n");
        assertThat(report.json()).contains("\"outcome\" : \"committed\"", "\"kind\" : \"work\"");
    }

    @Test
    void bothReportsAccountForPurgedRows() {
        prepared(1, 700, new ReportedStatus.Lost(NOW));
        purgeHorizon = PurgeHorizon.at(NOW, Duration.ofDays(7), NOW);

        assertThat(new LostReport(evidence(), NOW, URLS, Map.of()).text())
                .contains("has an UNKNOWN outcome", "COMMIT PREPARED", "ROLLBACK PREPARED")
                .doesNotContain("NOWHERE");
        assertThat(audited()).contains("before 2026-12-15T03:00:00Z may have been purged");
        assertThat(JsonReport.of(new AuditResult(evidence(), List.of(), URLS, TYPED)))
                .contains("\"purgedBefore\" : \"2026-12-15T03:00:00Z\"");
    }

    @Test
    void reportsNoLossWithoutARestore() {
        LostReport report = new LostReport(evidence(), null, URLS, Map.of());

        assertThat(report.text()).contains("never restored");
        assertThat(report.verdict().exitCode()).isZero();
    }

    @Test
    void unreadableOutboxIsNotReportedAsNothingLost() {
        outbox = DatabaseReading.TableAccess.UNREADABLE;

        LostReport report = new LostReport(evidence(), NOW, URLS, Map.of());

        assertThat(report.verdict().exitCode()).isEqualTo(4);
        assertThat(report.text()).contains("concordat_outbox");
    }

    @Test
    void rollsBackABranchThatTheInitiatorLeftOut(@TempDir Path directory) throws IOException {
        prepared(1, 700, new ReportedStatus.Lost(NOW));
        fence.add(new FenceRow("bank_b", BranchName.of(id(1).value(), "1", "bank-a"), true));
        Path log = Files.writeString(
                directory.resolve("log"),
                "{\"message\":\"Unlisted branches are left out of the commit, transaction=" + id(1)
                        + ", listed=[1, 2.1], leftOut=[2]\"}");

        assertThat(new LostReport(evidence(), NOW, URLS, InitiatorLogs.read(List.of(log.toString()))).text())
                .contains("was COMMITTED", "ROLLBACK PREPARED")
                .doesNotContain("COMMIT PREPARED");
    }

    @Test
    void rejectsMissingBinaryAndTruncatedLogs(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("binary"), new byte[] {31, -117, 8, 0});
        Files.writeString(
                directory.resolve("truncated"), "left out of the commit, transaction=" + id(1) + ", listed=[1, ");

        for (String name : List.of("missing", "binary", "truncated")) {
            assertThatThrownBy(() ->
                            InitiatorLogs.read(List.of(directory.resolve(name).toString())))
                    .isInstanceOf(ClientFailure.class)
                    .hasMessageContaining(name);
        }
    }

    @Test
    void cancelsALostSagasStepsLastFirstAfterItsPreparedBranches() {
        prepared(1, 700, new ReportedStatus.Lost(NOW));
        step("1", 9);
        step("3", 2);
        step("3.1", 1);
        step("3.2", 3);
        step("10", 0);
        step("r1.1", 0);
        step("r1.t3.1", 0);
        step("t1.1", 0);

        assertThat(new LostReport(evidence(), NOW, URLS, Map.of()).text())
                .contains("is a SAGA", "after branch 2 has ended")
                .doesNotContain("NOWHERE", "'cancel'");
        assertThat(rollBackInRounds()).containsExactly("2", "r1.t3.1", "r1.1", "t1.1", "10", "3.2", "3", "3.1", "1");
    }

    @Test
    void cancelsOnlyTheLeftOutStepsOfALostSagaThatCommitted() {
        List.of("1", "2", "3").forEach(position -> step(position, 0));
        fence.add(new FenceRow("bank_b", BranchName.of(id(1).value(), "4", "bank-a"), true));

        assertThat(new LostReport(evidence(), NOW, URLS, Map.of(id(1), Set.of("3.0s.0tcc", "4"))).text())
                .containsOnlyOnce("'cancel'")
                .containsPattern("'cancel'.*'2.0s.0tcc'")
                .containsPattern("'confirm'.*'3.0s.0tcc'");
    }

    /** Adds a step to the lost saga 1, created at the given second of its database's clock. */
    private void step(String position, int second) {
        prepared.add(new PreparedBranch(
                "bank_b",
                "concordat",
                BranchName.of(id(1).value(), position + ".0s.0tcc", "bank-b"),
                Duration.ofDays(7),
                Duration.ofDays(1),
                List.of(),
                new PreparedBranch.Tcc("book", 0, null, true, NOW.plusSeconds(second)),
                null,
                null));
        words.put(id(1), new ReportedStatus.Lost(NOW));
    }

    /** Executes the one rollback of each report until no branch is left, and returns the branches' positions. */
    private List<String> rollBackInRounds() {
        List<String> positions = new ArrayList<>();
        while (!prepared.isEmpty()) {
            List<JsonNode> due = JsonMapper.shared()
                    .readTree(new LostReport(evidence(), NOW, URLS, Map.of()).json())
                    .findParents("rollback");
            assertThat(due).hasSize(1);
            String id = due.getFirst().path("branch").asString();
            prepared.removeIf(branch -> branch.name().branch().value().equals(id));
            positions.add(id.replace(".0s.0tcc", ""));
        }
        return positions;
    }
}

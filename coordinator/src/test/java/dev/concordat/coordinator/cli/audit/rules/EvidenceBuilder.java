package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.TransactionView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Builds audit evidence step by step: two databases, one transaction, and the coordinators' view of it. */
final class EvidenceBuilder {

    static final TransactionId TRANSACTION = new TransactionId("01M7Z66XP0TCR9DVA21MSKNSQF");
    static final String CLUSTER = "concordat";
    static final Instant CREATED = TRANSACTION.createdAt();
    static final Instant DECIDED = CREATED.plusSeconds(1);
    static final PostgresServerReading HEALTHY =
            new PostgresServerReading("127.0.0.1:5432", CREATED, true, true, "on", 100, 2, 50, 200_000_000, List.of());

    private final List<FenceRow> fence = new ArrayList<>();
    private final List<PreparedBranch> prepared = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();
    private final List<BranchView> branches = new ArrayList<>();
    private @Nullable ReportedStatus reportedStatus;
    private @Nullable Instant oldestRow = CREATED.minusSeconds(3_600);
    private PostgresServerReading server = HEALTHY;
    private Instant at = DECIDED.plusSeconds(5);
    private boolean hasFence = true;
    private long foreignRows;
    private boolean truncated;
    private boolean preparedTruncated;
    private DatabaseReading.TableAccess tccTable = DatabaseReading.TableAccess.ABSENT;
    private boolean listTruncated;
    private boolean summary;
    private PurgeHorizon purgeHorizon = PurgeHorizon.OFF;
    private Instant startOfB = CREATED;
    private final SortedSet<String> participantsOfB = new TreeSet<>();

    /** Adds a committed branch to the database. */
    EvidenceBuilder work(String database, String branch, String participant) {
        fence.add(new FenceRow(database, name(branch, participant), true));
        return this;
    }

    /** Adds an aborted branch to the database. */
    EvidenceBuilder tombstone(String database, String branch, String participant) {
        fence.add(new FenceRow(database, name(branch, participant), false));
        return this;
    }

    EvidenceBuilder prepared(String database, String branch, String participant, int seconds) {
        return preparedBy(CLUSTER, database, branch, participant, seconds);
    }

    EvidenceBuilder preparedBy(String cluster, String database, String branch, String participant, int seconds) {
        prepared.add(new PreparedBranch(
                database,
                cluster,
                name(branch, participant),
                Duration.ofSeconds(30),
                Duration.ofSeconds(seconds),
                List.of("account"),
                null,
                null,
                null));
        return this;
    }

    EvidenceBuilder openTcc(String branch, String participant, @Nullable String error) {
        prepared.add(new PreparedBranch(
                "a",
                CLUSTER,
                name(branch, participant),
                Duration.ofSeconds(30),
                Duration.ofSeconds(5),
                List.of(),
                new PreparedBranch.Tcc("fee", error == null ? 0 : 3, error, true, CREATED),
                null,
                null));
        return tccTable(DatabaseReading.TableAccess.READ);
    }

    EvidenceBuilder tccTable(DatabaseReading.TableAccess state) {
        tccTable = state;
        return this;
    }

    EvidenceBuilder unreadable(String gid) {
        unreadable.add(gid);
        return this;
    }

    /** Adds a branch to the coordinators' view. A finished branch counts as acknowledged. */
    EvidenceBuilder branch(String branch, String participant, @Nullable String vote, String state) {
        boolean acknowledged = !summary && (state.equals("committed") || state.equals("aborted"));
        branches.add(new BranchView(
                branch,
                participant,
                vote,
                state,
                1,
                null,
                null,
                acknowledged ? DECIDED.plusSeconds(1) : null,
                null,
                null,
                null));
        return this;
    }

    /**
     * Makes the transaction a summary for the calls that follow: the coordinators no longer store its delivery times.
     */
    EvidenceBuilder summary() {
        summary = true;
        return this;
    }

    /** Adds a refused branch, which is never acknowledged. */
    EvidenceBuilder refused(String branch, String participant) {
        branches.add(new BranchView(branch, participant, "refused", "aborted", 0, null, null, null, null, null, null));
        return this;
    }

    EvidenceBuilder committing() {
        return known("committing", "commit");
    }

    EvidenceBuilder committed() {
        return known("committed", "commit");
    }

    EvidenceBuilder aborting() {
        return known("aborting", "abort");
    }

    EvidenceBuilder aborted() {
        return known("aborted", "abort");
    }

    EvidenceBuilder active() {
        return known("active", null);
    }

    EvidenceBuilder unknown() {
        reportedStatus = new ReportedStatus.Unknown();
        return this;
    }

    EvidenceBuilder lost() {
        reportedStatus = new ReportedStatus.Lost(CREATED.plusSeconds(300));
        return this;
    }

    EvidenceBuilder forgotten() {
        reportedStatus = new ReportedStatus.Forgotten();
        return this;
    }

    /** Sets the status and decision of the transaction, with the branches added so far. */
    private EvidenceBuilder known(String status, @Nullable String decision) {
        reportedStatus = new ReportedStatus.Known(new TransactionView(
                TRANSACTION.value(),
                null,
                null,
                status,
                decision,
                null,
                null,
                CREATED,
                null,
                decision == null ? null : DECIDED,
                null,
                branches,
                List.of(),
                summary ? true : null,
                null,
                null));
        return this;
    }

    EvidenceBuilder server(PostgresServerReading reading) {
        server = reading;
        return this;
    }

    EvidenceBuilder oldestRow(@Nullable Instant oldest) {
        oldestRow = oldest;
        return this;
    }

    EvidenceBuilder secondsAfterTheDecision(int seconds) {
        at = DECIDED.plusSeconds(seconds);
        return this;
    }

    EvidenceBuilder purge(PurgeHorizon purged) {
        purgeHorizon = purged;
        return this;
    }

    EvidenceBuilder withoutFence() {
        hasFence = false;
        return this;
    }

    EvidenceBuilder foreignRows(long rows) {
        foreignRows = rows;
        return this;
    }

    EvidenceBuilder truncated() {
        truncated = true;
        return this;
    }

    EvidenceBuilder preparedTruncated() {
        preparedTruncated = true;
        return this;
    }

    EvidenceBuilder listTruncated() {
        listTruncated = true;
        return this;
    }

    /** Moves database b to another server with the same internal address and port. */
    EvidenceBuilder otherServerOfB() {
        startOfB = CREATED.plusSeconds(1);
        return this;
    }

    /** Gives the participant an old row in database b, but no recent one. */
    EvidenceBuilder participantInB(String participant) {
        participantsOfB.add(participant);
        return this;
    }

    /** Returns the evidence that the audit would have collected. */
    Evidence evidence() {
        List<DatabaseReading> readings = List.of(reading("a"), reading("b"));
        SortedMap<TransactionId, ReportedStatus> statuses = new TreeMap<>();
        if (reportedStatus != null) {
            statuses.put(TRANSACTION, reportedStatus);
        }
        return new Evidence(
                CLUSTER, at, readings, statuses, ParticipantDatabases.of(readings), listTruncated, purgeHorizon);
    }

    List<Finding> findings() {
        return AuditRules.evaluate(evidence());
    }

    private DatabaseReading reading(String database) {
        boolean first = database.equals("a");
        return new DatabaseReading(
                database,
                first ? server : startedAt(startOfB),
                prepared.stream()
                        .filter(branch -> branch.database().equals(database))
                        .toList(),
                first ? unreadable : List.of(),
                hasFence || !first,
                fence.stream().filter(row -> row.database().equals(database)).toList(),
                first ? foreignRows : 0,
                oldestRow,
                first ? new TreeSet<>() : participantsOfB,
                first && truncated,
                first && preparedTruncated,
                first ? tccTable : DatabaseReading.TableAccess.ABSENT,
                DatabaseReading.TableAccess.READ);
    }

    private PostgresServerReading startedAt(Instant started) {
        return new PostgresServerReading(
                server.address(),
                started,
                server.fsync(),
                server.fullPageWrites(),
                server.synchronousCommit(),
                server.slots(),
                server.used(),
                server.oldestXidAge(),
                server.freezeMaxAge(),
                server.replicationRisks());
    }

    static BranchName name(String branch, String participant) {
        return BranchName.of(TRANSACTION.value(), branch, participant);
    }

    /** Makes the transaction a saga of one hour, with an open step that is ten minutes old. */
    EvidenceBuilder saga(@Nullable String decision, String stepState) {
        BranchView step = new BranchView("1.0tcc", "bank", null, stepState, 0, null, null, null, null, "step", null);
        prepared.add(new PreparedBranch(
                "a",
                CLUSTER,
                name("1.0tcc", "bank"),
                Duration.ofHours(1),
                Duration.ofMinutes(10),
                List.of(),
                new PreparedBranch.Tcc("fee", 0, null, true, CREATED),
                null,
                null));
        reportedStatus = new ReportedStatus.Known(new TransactionView(
                TRANSACTION.value(),
                null,
                null,
                decision == null ? "active" : "aborting",
                decision,
                null,
                null,
                CREATED,
                CREATED.plusSeconds(3_600),
                decision == null ? null : DECIDED,
                null,
                List.of(step),
                List.of(),
                null,
                null,
                true));
        return tccTable(DatabaseReading.TableAccess.READ);
    }
}

package dev.concordat.participant.internal.jdbc.mysql;

import static dev.concordat.participant.internal.jdbc.PooledService.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.RoundTripCounter;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.fence.FencePurge;
import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.XaNames;
import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests how prepared branches are found, finished and purged, with each driver. */
@ParameterizedClass
@EnumSource(MySqlDriver.class)
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
@Tag("mysql")
class XaPhaseTwoIT {

    static final String FENCE_QUERY = "select kind from";

    private static final Map<MySqlDriver, XaFixture> FIXTURES = new HashMap<>();

    private final XaFixture fixture;
    private final BranchKey key = newKey("1");

    XaPhaseTwoIT(MySqlDriver driver) {
        this.fixture = FIXTURES.computeIfAbsent(
                driver, any -> new XaFixture(driver.of(MySqlServer.shared().createDatabase())));
    }

    @AfterEach
    void clear() {
        fixture.clear();
    }

    @AfterAll
    static void close() {
        FIXTURES.values().forEach(XaFixture::close);
        FIXTURES.clear();
    }

    @Test
    void preparedBranchIsInvisibleUntilAnotherInstanceCommitsIt() {
        BranchKey prepared = fixture.prepare("a");

        try (XaFixture other = new XaFixture(fixture.database)) {
            assertThat(other.notes()).isEmpty();
            assertThat(other.resource.inDoubt()).singleElement().satisfies(found -> {
                assertThat(found.branch()).isEqualTo(prepared);
                assertThat(found.timeout()).isBetween(Duration.ofSeconds(30), Duration.ofMinutes(1));
                assertThat(found.age()).isPositive().isLessThan(found.timeout());
            });
            assertThat(other.send(Order.PREPARE, prepared)).isEqualTo(Vote.PREPARED);
            assertThat(other.send(Order.COMMIT, prepared)).isEqualTo(CommitResult.DONE);
        }

        assertThat(fixture.send(Order.COMMIT, prepared)).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("a");
    }

    @Test
    void everyNewBranchHasAPaddedName() {
        BranchKey prepared = fixture.prepare("a");

        assertThat(fixture.plain.query("xa recover", (row, n) -> row.getLong("formatID") + " " + row.getString("data")))
                .anyMatch(name -> name.startsWith("2147483647 ~")
                        && name.contains(prepared.transaction().value()));
    }

    @Test
    void findsAndFinishesUnpaddedBranchesBesidePaddedOnes() throws SQLException {
        Duration unpadded = Duration.ofMillis(XaNames.FORMAT_ID);
        List<BranchKey> branches = List.of(
                fixture.prepare("a"),
                fixture.prepare("b"),
                prepareUnpadded(newKey("1"), unpadded, "c"),
                prepareUnpadded(newKey("1"), unpadded, "d"));

        assertThat(fixture.inDoubt()).containsExactlyInAnyOrderElementsOf(branches);
        assertThat(fixture.resource.branches().store().preparedByAnyParticipant())
                .hasSize(4);
        assertThat(branches).allMatch(branch -> fixture.send(Order.PREPARE, branch) == Vote.PREPARED);
        assertThat(fixture.send(Order.COMMIT, branches.get(0))).isEqualTo(CommitResult.DONE);
        assertThat(fixture.send(Order.ABORT, branches.get(1))).isEqualTo(AbortResult.DONE);
        assertThat(fixture.send(Order.COMMIT, branches.get(2))).isEqualTo(CommitResult.DONE);
        assertThat(fixture.send(Order.ABORT, branches.get(3))).isEqualTo(AbortResult.DONE);

        assertThat(fixture.notes()).containsExactly("a", "c");
    }

    /** Prepares the insert of a note under a name without padding, whose format id is {@code format} in milliseconds. */
    private BranchKey prepareUnpadded(BranchKey branch, Duration format, String note) throws SQLException {
        XaStatements xa = new XaStatements(
                MySqlServer.shared().isMariaDb(),
                Xid.of(new Gid(XaFixture.OWNER, branch, format), fixture.database.name()),
                List.of());
        try (Connection connection = fixture.database.connect()) {
            xa.start(connection, List.of(), List.of("insert into note (text) values ('" + note + "')"));
            xa.end(
                    connection,
                    List.of(new FenceTable(FenceTable.NAME).insertWork(XaFixture.OWNER, branch)),
                    false,
                    xa.prepareCommand());
        }
        return branch;
    }

    /** The server does not take the two names for duplicates, so the fence row has to. */
    @Test
    void duplicatedCallIsNotPreparedAgainUnderTheOtherName() throws SQLException {
        prepareUnpadded(key, Duration.ofMillis(XaNames.FORMAT_ID), "first");

        assertThatThrownBy(() -> fixture.branch(key, () -> fixture.write("second")))
                .isInstanceOf(RuntimeException.class);

        assertThat(fixture.inDoubt()).containsExactly(key);
        assertThat(fixture.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("first");
    }

    @Test
    void branchOfAReleasedStarterKeepsItsTimeoutAndIsCommitted() throws SQLException {
        prepareUnpadded(key, Duration.ofMillis(29_987), "a");

        assertThat(fixture.resource.inDoubt())
                .singleElement()
                .satisfies(found -> assertThat(found.timeout()).hasMillis(29_987));
        assertThat(fixture.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("a");
    }

    @Test
    void branchThatWasRolledBackByHandIsAHazard(CapturedOutput output) {
        BranchKey prepared = fixture.prepare("a");
        Gid gid = new Gid(XaFixture.OWNER, prepared, Xid.PADDED);
        fixture.plain.execute(
                "xa rollback " + Xid.of(gid, fixture.database.name()).sql());

        assertThat(fixture.send(Order.COMMIT, prepared)).isEqualTo(CommitResult.HAZARD);
        assertThat(output).containsPattern("ERROR.*is lost.*'resolve'.*" + prepared.transaction());
    }

    @Test
    void lateBranchMeetsItsTombstoneAndPreparesNothing() {
        assertThatThrownBy(() -> fixture.earlyBranch(key, () -> {
                    fixture.write("late");
                    assertThat(CompletableFuture.supplyAsync(() -> fixture.send(Order.ABORT, key))
                                    .join())
                            .isEqualTo(AbortResult.DONE);
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("too late");

        assertThat(fixture.inDoubt()).isEmpty();
        assertThat(fixture.send(Order.COMMIT, fixture.prepare("late"))).isEqualTo(CommitResult.DONE);
    }

    @Test
    void duplicateOfAPreparedBranchIsRefusedAndLeavesItPrepared() {
        fixture.earlyBranch(key, () -> fixture.write("first"));

        assertThatThrownBy(() -> fixture.earlyBranch(key, () -> fixture.write("second")))
                .hasMessageContaining("another execution");

        assertThat(fixture.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("first");
    }

    @Test
    void branchIdsAreCaseSensitive() {
        BranchKey upper = key.withBranch(new BranchId("A1"));
        BranchKey lower = key.withBranch(new BranchId("a1"));
        fixture.earlyBranch(upper, () -> fixture.write("kept"));
        fixture.earlyBranch(lower, () -> fixture.write("dropped"));

        assertThat(fixture.send(Order.ABORT, lower)).isEqualTo(AbortResult.DONE);
        assertThat(fixture.send(Order.COMMIT, upper)).isEqualTo(CommitResult.DONE);
        assertThat(fixture.notes()).containsExactly("kept");
    }

    @Test
    void branchesOfOtherParticipantsSchemasAndClustersAreNotTouched() {
        Gid.Owner stock = new Gid.Owner("concordat", new ParticipantName("stock"));
        Gid.Owner elsewhere = new Gid.Owner("elsewhere", XaFixture.OWNER.participant());
        try (XaFixture participant = new XaFixture(fixture.database, fixture.database, stock, "i-1");
                XaFixture cluster = new XaFixture(fixture.database, fixture.database, elsewhere, "i-1");
                XaFixture schema = new XaFixture(MySqlServer.shared().createDatabase())) {
            participant.branch(key, () -> participant.write("a"));
            schema.branch(key, () -> schema.write("b"));
            BranchKey foreign = cluster.prepare("c");

            assertThat(fixture.send(Order.ABORT, key)).isEqualTo(AbortResult.DONE);

            assertThat(fixture.inDoubt())
                    .containsExactly(new BranchKey(foreign.transaction(), foreign.branch(), "elsewhere"));
            assertThat(participant.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
            assertThat(schema.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
            assertThat(cluster.send(Order.COMMIT, foreign)).isEqualTo(CommitResult.DONE);
        }
    }

    @Test
    void purgeDeletesOldRowsWithoutWaitingForAPreparedOne() {
        List<BranchKey> old = List.of(newKey("1"), newKey("2"), newKey("3"));
        old.forEach(aborted -> fixture.send(Order.ABORT, aborted));
        fixture.plain.update("update concordat_fence set created_at = utc_timestamp(6) - interval 8 day");
        fixture.send(Order.ABORT, key);
        fixture.prepare("a");
        Duration week = Duration.ofDays(7);

        FencePurge table = new FencePurge(
                fixture.phaseTwo,
                XaFixture.OWNER,
                XaFixture.OWNER.participant(),
                week,
                inquiries -> Optional.of(new OutcomesResponse(inquiries.stream()
                        .map(inquiry -> new BranchOutcome(
                                inquiry.transaction(), inquiry.branch(), "abort", XaFixture.OWNER.cluster(), null))
                        .toList())));

        new Purge<>("concordat_fence", "dataSource", table, week, System::nanoTime).finishPass();

        assertThat(fixture.plain.queryForList("select transaction_id from concordat_fence", String.class))
                .containsExactly(key.transaction().value());
    }

    @Test
    void commitSkipsTheFenceQueryOnlyForABranchThatThisInstanceSawMySqlDetach() throws IOException {
        try (RoundTripCounter wire = new RoundTripCounter(MySqlServer.shared().port());
                XaFixture counted = new XaFixture(wire.before(fixture.database))) {
            counted.phaseTwo.setMaximumPoolSize(1);
            Function<BranchKey, String> commit = branch -> wire.sentDuring(
                    () -> assertThat(counted.send(Order.COMMIT, branch)).isEqualTo(CommitResult.DONE));
            counted.send(Order.COMMIT, counted.prepare("a"));

            BranchKey own = counted.prepare("b");
            assertThat(commit.apply(own).contains(FENCE_QUERY))
                    .isEqualTo(MySqlServer.shared().isMariaDb());
            assertThat(commit.apply(own)).as("a repeated order").contains(FENCE_QUERY);
            assertThat(commit.apply(fixture.prepare("c")))
                    .as("prepared by another instance")
                    .containsSubsequence("xa commit", FENCE_QUERY);

            BranchKey beforeReconnect = counted.prepare("d");
            counted.phaseTwo.getHikariPoolMXBean().softEvictConnections();
            assertThat(commit.apply(beforeReconnect))
                    .as("in a new session, which may be on another server")
                    .containsSubsequence("xa commit", FENCE_QUERY);
        }
        assertThat(fixture.notes()).containsExactly("a", "b", "c", "d");
    }

    /** A local transaction has one COMMIT in place of these, and the driver's own statements are the same in both. */
    @Test
    void phaseOneTakesAFixedNumberOfRoundTrips() throws IOException, SQLException {
        try (RoundTripCounter trips = new RoundTripCounter(MySqlServer.shared().port());
                XaFixture counted =
                        new XaFixture(fixture.database, trips.before(fixture.database), XaFixture.OWNER, "i-1");
                Connection connection = counted.dataSource.getConnection()) {
            Consumer<String> transaction = text -> {
                try {
                    JdbcFixture.local(
                            connection,
                            open -> MySqlDatabase.update(open, "insert into note (text) values ('" + text + "')"));
                    connection.setAutoCommit(true);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            };
            int local = trips.during(() -> transaction.accept("local"));
            Callee.prepareEarly(newKey("1"), () -> transaction.accept("first"));

            int branch = trips.during(() -> Callee.prepareEarly(key, () -> transaction.accept("second")));

            int onMySql = fixture.database.url().startsWith("jdbc:mysql:") ? 4 : 6;
            assertThat(branch - (local - 1)).isEqualTo(MySqlServer.shared().isMariaDb() ? 2 : onMySql);
            assertThat(fixture.inDoubt()).hasSize(2);
        }
    }
}

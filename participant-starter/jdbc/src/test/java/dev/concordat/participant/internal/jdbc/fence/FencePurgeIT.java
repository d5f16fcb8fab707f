package dev.concordat.participant.internal.jdbc.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.postgresql.PostgresTestSupport;
import dev.concordat.participant.internal.jdbc.purge.MeteredDatabase;
import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchOutcome;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Tests the purge on the released fence table. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class FencePurgeIT {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));
    private static final Duration WEEK = Duration.ofDays(7);

    private final Database database = PostgresServer.shared().createDatabase();
    private final SingleConnectionDataSource connection =
            new SingleConnectionDataSource(database.url(), database.user(), database.password(), true);
    private final JdbcTemplate jdbc = new JdbcTemplate(connection);
    private final List<Integer> batches = new ArrayList<>();

    @BeforeEach
    void createTable() {
        batches.clear();
        jdbc.execute("drop table if exists concordat_fence; " + PostgresTestSupport.fenceScript());
    }

    @AfterAll
    void close() {
        connection.destroy();
    }

    @Test
    void deletesInBatchesAndGetsPastRowsThatMustBeKept() {
        insert(1, 1_200, "work", "8 days");
        Purge<?> purge = purge(WEEK, inquiry -> Long.parseLong(inquiry.transaction()) > 600);

        assertThat(purge.step()).isEqualTo(purge.interval());

        assertThat(batches).containsExactly(500, 500, 200);
        assertThat(count()).isEqualTo(600);
        assertThat(ids()).allMatch(id -> id <= 600);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void batchesStayCheapBehindTheRowsOfAnotherParticipant(MeteredDatabase.Product product) throws SQLException {
        try (MeteredDatabase metered = new MeteredDatabase(product)) {
            metered.insertFenceRows("bank", 10, 0, 1);
            metered.insertFenceRows("shop", 9, 1, 30_000);
            metered.insertFenceRows("bank", 8, 40_000, 2_500);
            Purge<?> purge =
                    purge(metered.dataSource, "bank", WEEK, inquiry -> Long.parseLong(inquiry.transaction()) > 0);

            assertThat(metered.runPass(purge)).isGreaterThan(30_000);
            metered.insertFenceRows("bank", 8, 50_000, 100);
            assertThat(metered.runPass(purge)).as("rows read by the next pass").isLessThan(10_000);

            assertThat(metered.count("concordat_fence", "bank")).isOne();
            assertThat(metered.count("concordat_fence", "shop")).isEqualTo(30_000);
        }
    }

    @Test
    void purgesTheRowsOfAFormerNameOnceTheyAreForgotten() {
        insert(1, 3, "work", "8 days");
        jdbc.execute("update concordat_fence set participant = 'old-bank' where transaction_id::int < 3");

        purge(
                        connection,
                        "old-bank",
                        WEEK,
                        inquiry -> "bank".equals(inquiry.participant())
                                && inquiry.transaction().endsWith("1"))
                .step();

        assertThat(ids()).containsExactly(2, 3);
    }

    @Test
    void returnsToAKeptRowInTheNextScan() {
        insert(1, 1, "work", "8 days");
        Purge<?> purge = purge(WEEK, inquiry -> batches.size() > 1);

        purge.step();
        assertThat(count()).isOne();
        purge.step();
        assertThat(count()).isZero();
    }

    @Test
    void keepsYoungRowsAndThoseOfOtherParticipantsAndClusters() {
        insert(1, 3, "work", "8 days");
        insert(4, 4, "tombstone", "8 days");
        insert(5, 5, "work", "6 days");
        jdbc.execute("update concordat_fence set participant = 'shop' where transaction_id::int = 1");
        jdbc.execute("update concordat_fence set coordinator = 'staging' where transaction_id::int = 2");

        purge(WEEK, inquiry -> true).step();

        assertThat(ids()).containsExactly(1, 2, 5);
    }

    @Test
    void keepsTombstonesForAnHourWhenTheRetentionIsSeconds() {
        insert(1, 1, "work", "10 seconds");
        insert(2, 2, "tombstone", "50 minutes");
        insert(3, 3, "tombstone", "61 minutes");

        purge(Duration.ofSeconds(1), inquiry -> true).step();

        assertThat(ids()).containsExactly(2);
    }

    @Test
    void deletesNothingWithoutAResponseAndWarnsOnce(CapturedOutput output) {
        insert(1, 1, "work", "8 days");
        Purge<?> purge = new Purge<>(
                "concordat_fence",
                "unreachable",
                new FencePurge(connection, OWNER, OWNER.participant(), WEEK, inquiries -> Optional.empty()),
                WEEK,
                System::nanoTime);

        purge.step();
        purge.step();

        assertThat(count()).isOne();
        assertThat(output.getOut()).containsOnlyOnce("dataSource=unreachable, problem=no coordinator responded");
    }

    @Test
    void leavesMalformedAndFutureIdsOutOfTheInquiries() {
        insert(1, 3, "work", "8 days");
        jdbc.execute("update concordat_fence set transaction_id = 'no id' where transaction_id like '%1'");
        jdbc.execute("update concordat_fence set transaction_id = rpad('7', 26, '0') where transaction_id like '%2'");

        purge(WEEK, inquiry -> true).step();

        assertThat(batches).containsExactly(1);
        assertThat(count()).isEqualTo(2);
    }

    @Test
    void aRoleWithoutDeleteGetsTheGrantThatMakesThePurgeWork(CapturedOutput output) {
        insert(1, 1, "work", "8 days");
        jdbc.execute("revoke delete on concordat_fence from current_user");
        Purge<?> purge = purge(WEEK, inquiry -> true);
        String grant = "GRANT DELETE ON \"public\".concordat_fence TO " + database.user();

        purge.step();
        purge.step();

        assertThat(count()).isOne();
        assertThat(output.getOut()).containsOnlyOnce(grant);
        jdbc.execute(grant);
        purge.step();
        assertThat(count()).isZero();
    }

    private Purge<?> purge(Duration retention, Predicate<Inquiry> forgotten) {
        return purge(connection, "bank", retention, forgotten);
    }

    /** Time passes only while the purge reads its clock, so that no second pass from the start becomes due. */
    private Purge<?> purge(DataSource source, String participant, Duration retention, Predicate<Inquiry> forgotten) {
        FencePurge table = new FencePurge(source, OWNER, new ParticipantName(participant), retention, inquiries -> {
            batches.add(inquiries.size());
            return Optional.of(new OutcomesResponse(inquiries.stream()
                    .map(inquiry -> new BranchOutcome(
                            inquiry.transaction(),
                            inquiry.branch(),
                            "abort",
                            forgotten.test(inquiry) ? OWNER.cluster() : null,
                            null))
                    .toList()));
        });
        return new Purge<>("concordat_fence", "dataSource", table, retention, new AtomicLong()::incrementAndGet);
    }

    /** All with the same {@code created_at}, which the purge must not depend on. */
    private void insert(int first, int last, String kind, String age) {
        jdbc.update(
                "insert into concordat_fence select lpad(n::text, 26, '0'), '1', 'bank', ?, 'concordat',"
                        + " now() - ?::interval from generate_series(?, ?) n",
                kind,
                age,
                first,
                last);
    }

    private int count() {
        return jdbc.queryForList("select 1 from concordat_fence").size();
    }

    private List<Integer> ids() {
        return jdbc.query("select transaction_id::int from concordat_fence order by 1", (row, number) -> row.getInt(1));
    }
}

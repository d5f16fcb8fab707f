package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTestSupport;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a service that uses a database and a physical copy of it, which has the same system identifier and oid. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("postgresql")
class ClonedDatabaseIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final LocalPostgres server = LocalPostgres.start();
    private final Database database = server.createDatabase();
    private final JdbcFixture original = new JdbcFixture(database);
    private LocalPostgres cloneServer;
    private JdbcFixture clone;
    private PooledService service;

    @BeforeAll
    void start() {
        original.execute("create table note (text text primary key)");
        cloneServer = server.startClone();
        clone = new JdbcFixture(cloneServer.copyOf(database));
        service = new PooledService(Map.of("a", database, "aAgain", database, "b", cloneServer.copyOf(database)));
    }

    @AfterAll
    void stop() {
        service.close();
        cloneServer.close();
        server.close();
    }

    private static String insert(String text) {
        return "insert into note values ('" + text + "')";
    }

    @Test
    void commitsInBothUnderDifferentTags() {
        List<BranchKey> branches = service.call(insert("both"), "a", "b");

        assertThat(branches).hasSize(2).allMatch(key -> key.branch().value().matches("1\\.d\\w{5}"));
        assertThat(branches).allMatch(key -> service.send(Order.COMMIT, key) == CommitResult.DONE);
        assertThat(original.notes()).contains("both");
        assertThat(clone.notes()).contains("both");
    }

    @Test
    void abortsInBoth() {
        List<BranchKey> branches = service.call(insert("neither"), "aAgain", "b");

        assertThat(branches).hasSize(2).allMatch(key -> service.send(Order.ABORT, key) == AbortResult.DONE);
        assertThat(original.prepared()).isEmpty();
        assertThat(clone.prepared()).isEmpty();
        assertThat(clone.notes()).doesNotContain("neither");
    }

    @Test
    void healthShowsEachServerOnce() {
        assertThat(service.health().getDetails().keySet())
                .filteredOn(List.of("a", "aAgain", "b")::contains)
                .hasSize(2)
                .contains("b");
    }

    /** Released versions use no tag, or one that both copies share. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recoversBranchesThatAReleasedVersionPreparedInTheClone(boolean tagged) throws SQLException {
        BranchKey key = PooledService.newKey(tagged ? "1." + originTag() : "1");
        clone.execute("begin; " + insert("released " + tagged) + "; "
                + PostgresTestSupport.publicFence().insertWork(JdbcFixture.OWNER, key) + "; prepare transaction '"
                + new Gid(JdbcFixture.OWNER, key, LIMIT).format() + "'");

        await().atMost(LIMIT).untilAsserted(() -> {
            service.health();
            assertThat(service.resource().inDoubt())
                    .extracting(PreparedBranch::branch)
                    .containsExactly(key);
        });
        assertThat(service.send(Order.COMMIT, key)).isEqualTo(CommitResult.DONE);
        assertThat(clone.notes()).contains("released " + tagged);
    }

    private String originTag() throws SQLException {
        try (Connection connection = database.connect()) {
            return new Dialects().metadata(connection).database().tag();
        }
    }

    @Test
    void finishesAndBeginsBranchesAfterTheCloneRestarts() {
        BranchKey before = service.call(insert("before"), "b").get(0);

        cloneServer.stop();
        cloneServer.restart();

        BranchKey after = await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> service.call(insert("after"), "b"), branches -> branches.size() == 1)
                .get(0);
        for (BranchKey key : List.of(before, after)) {
            Object result = await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> service.send(Order.COMMIT, key), response -> response != CommitResult.RETRY);
            assertThat(result).isEqualTo(CommitResult.DONE);
        }
        assertThat(clone.notes()).contains("before", "after");
    }

    @Test
    void refusesABranchInACloneThatPhaseTwoDoesNotReach() {
        JdbcFixture misdirected = new JdbcFixture(cloneServer.copyOf(database), original.plain());

        assertThatThrownBy(() -> misdirected.inBranch(connection -> JdbcFixture.execute(connection, insert("lost"))))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("only a copy of it");
    }
}

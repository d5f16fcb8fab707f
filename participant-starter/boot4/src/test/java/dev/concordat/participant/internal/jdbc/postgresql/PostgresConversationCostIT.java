package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.jdbc.ConversationCostContract;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.RoundTripCounter;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.io.IOException;
import java.net.URI;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the round trips of a conversation on PostgreSQL. */
@Tag("postgresql")
@Tag("slow")
class PostgresConversationCostIT extends ConversationCostContract {

    private final Database direct = PostgresServer.shared().createDatabase();
    private final RoundTripCounter wire = new RoundTripCounter(
            URI.create(direct.url().substring("jdbc:".length())).getPort());
    private final HikariDataSource pool = pool();
    private final HikariDataSource phaseTwo = pool();
    private final JdbcFixture fixture = new JdbcFixture(direct, phaseTwo).withTables();
    private final JdbcFixture other = new JdbcFixture(direct, phaseTwo);
    private final DataSource dataSource = fixture.enlist(pool);

    PostgresConversationCostIT() throws IOException {}

    private HikariDataSource pool() {
        HikariDataSource counted = new HikariDataSource();
        counted.setJdbcUrl(wire.before(direct).url());
        counted.setUsername(direct.user());
        counted.setPassword(direct.password());
        counted.setMinimumIdle(0);
        return counted;
    }

    @AfterAll
    void close() throws IOException {
        other.resource().held().close();
        fixture.resource().held().close();
        pool.close();
        phaseTwo.close();
        wire.close();
    }

    @Override
    protected RoundTripCounter wire() {
        return wire;
    }

    @Override
    protected JdbcResource otherInstance() {
        return other.resource();
    }

    @Override
    protected int phaseTwoElsewhere() {
        return 4;
    }

    @Override
    protected DataSource dataSource() {
        return dataSource;
    }

    @Override
    protected ParticipatingDatabase database() {
        return fixture.participating();
    }

    /** The insert follows the profile with the mark in the first call, and a savepoint in a later one. */
    @Override
    protected Cost expected() {
        return new Cost(2, 2, 1, 1);
    }

    @Override
    protected int holderQuery() {
        return 1;
    }

    @Test
    void readOnlyCallNeedsOnlyItsQueryAndItsCommit() {
        assertThat(readOnlyCall()).isEqualTo(2);
    }

    /** Those of the vote and of phase two are sent with the branch's name, so the server parses them each time. */
    @Test
    void branchExecutesNineStatementsAndParsesSix() {
        assertThat(countInBranch("E\\x00{3}\\x09\\x00")).as("Execute messages").isEqualTo(9);
        assertThat(countInBranch("P\\x00{2}..\\x00[ a-z]")).as("Parse messages").isEqualTo(6);
    }
}

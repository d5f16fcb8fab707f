package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.Callee;
import dev.concordat.participant.internal.jdbc.ConversationCostContract;
import dev.concordat.participant.internal.jdbc.PooledService;
import dev.concordat.participant.internal.jdbc.RoundTripCounter;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.verification.support.MySqlServer;
import java.io.IOException;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.BadSqlGrammarException;

/** Counts the round trips of a conversation on MariaDB or MySQL. */
@Tag("mysql")
class XaConversationCostIT extends ConversationCostContract {

    /** COM_QUERY packets, and further statements of a compound one. */
    private static final String STATEMENT = "\\x00{2}\\x03|; (?!end)";

    private final RoundTripCounter wire =
            new RoundTripCounter(MySqlServer.shared().port());
    private final XaFixture fixture =
            XaFixture.withDedicatedPool(wire.before(MySqlServer.shared().createDatabase()));
    private final XaFixture other = new XaFixture(fixture.database, fixture.database, XaFixture.OWNER, "i-2");

    XaConversationCostIT() throws IOException {}

    @AfterAll
    void close() throws IOException {
        other.close();
        fixture.close();
        wire.close();
    }

    @Override
    protected RoundTripCounter wire() {
        return wire;
    }

    @Override
    protected JdbcResource otherInstance() {
        return other.resource;
    }

    @Override
    protected int phaseTwoElsewhere() {
        return 6;
    }

    @Override
    protected DataSource dataSource() {
        return fixture.dataSource;
    }

    @Override
    protected ParticipatingDatabase database() {
        return fixture.participating;
    }

    /**
     * The driver switches auto-commit off in the first call, and on again after the vote. MySQL has no compound
     * statements, so its vote switches several statements in one text on and off. The commit first checks the server's role.
     */
    @Override
    protected Cost expected() {
        return MySqlServer.shared().isMariaDb() ? new Cost(4, 2, 2, 3) : new Cost(5, 2, 4, 1);
    }

    /** The query needs the isolation level READ UNCOMMITTED. */
    @Override
    protected int holderQuery() {
        return 3;
    }

    @Test
    void applicationCannotSendSeveralStatementsAfterAVote() {
        fixture.resource.commit(fixture.prepare("voted"));

        // The pool lends this thread the connection that it has just returned.
        assertThatThrownBy(() -> fixture.jdbc.execute("select 1; select 2")).isInstanceOf(BadSqlGrammarException.class);
    }

    /** One round trip makes the session read-only, and one undoes that. */
    @Test
    void queryWithoutALocalTransactionTakesThreeRoundTrips() {
        Runnable query = () -> fixture.jdbc.queryForList("select text from note where text = ?", "a");

        assertThat(IntStream.range(0, 5)
                        .map(run -> wire.during(() -> Callee.prepareEarly(PooledService.newKey("1"), query)))
                        .min())
                .hasValue(3);
    }

    @Test
    void branchSendsAFixedNumberOfStatements() {
        assertThat(countInBranch(STATEMENT)).isEqualTo(MySqlServer.shared().isMariaDb() ? 20 : 15);
    }
}

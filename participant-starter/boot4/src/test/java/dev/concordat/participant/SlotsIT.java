package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Letter;
import dev.concordat.participant.testapp.Letters;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests a server whose only slot for prepared transactions is taken by another database after the last check. PREPARE
 * itself fails, and the next call is rejected before it does any work.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class SlotsIT {

    private static final String T = TransactionId.of(1_700_000_000_000L, new byte[TransactionId.RANDOM_BYTES])
            .value();

    private static final String HELD = TransactionId.of(1_700_000_000_001L, new byte[TransactionId.RANDOM_BYTES])
            .value();

    private final StubCoordinator coordinator = new StubCoordinator();
    private LocalPostgres server;
    private RunningNotes bank;
    private HttpResponse<String> first;
    private int calls;

    @BeforeAll
    void start() throws Exception {
        server = LocalPostgres.start();
        execute(server.admin(), "alter system set max_prepared_transactions = 1");
        server.stop();
        server.restart();
        bank = RunningNotes.start(
                server.createDatabase(),
                "bank",
                coordinator,
                "concordat.participant.slot-reserve=-1",
                "concordat.recovery.interval=1h",
                "spring.main.sources=dev.concordat.participant.testapp.CatchAll");
        assertThat(converse("/write/before").statusCode()).isEqualTo(200);
        Database other = server.createDatabase();
        execute(other, "create table t (n int)");
        execute(other, "begin; insert into t values (1); prepare transaction 'somebody-else'");
        first = call("/write/first");
    }

    @AfterAll
    void stop() {
        bank.close();
        coordinator.close();
        server.close();
    }

    private static void execute(Database database, String sql) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private HttpResponse<String> call(String path) throws Exception {
        return bank.client().call(path, "\"" + T + "\";timeout=20000;rules=single-transaction;branch=\"1\"");
    }

    /** Calls the service in a conversation, which keeps the transaction open between calls. */
    private HttpResponse<String> converse(String path) throws Exception {
        calls++;
        return bank.client()
                .call(
                        path,
                        "\"" + HELD + "\";timeout=60000;rules=single-transaction;prepare=on-request;branch=\"" + calls
                                + "\"");
    }

    @Test
    void prepareWithoutASlotReportsOverloadAndNextCallFailsFast() throws Exception {
        assertThat(first.statusCode()).isEqualTo(503);
        assertThat(first.body())
                .contains("urn:concordat:problem:overloaded")
                .contains("maximum number of prepared transactions reached");

        assertThat(call("/write/next").body()).contains("low on slots").contains("nothing was done");
    }

    @Test
    void callThatJoinsAHeldTransactionNeedsNoSlot() throws Exception {
        assertThat(converse("/write/after").statusCode()).isEqualTo(200);
    }

    @Test
    void missingSlotReportsOverloadDespiteExceptionHandlers() throws Exception {
        HttpResponse<String> response = call("/write/a");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.headers().firstValue("Retry-After")).contains("1");
        assertThat(response.headers().firstValue("Content-Type")).contains("application/problem+json");
        assertThat(response.headers().firstValue("Concordat-Branches")).isPresent();
        assertThat(response.headers().firstValue("Concordat-Branches").orElseThrow())
                .doesNotContain("vote=prepared");
        assertThat(response.body()).contains("urn:concordat:problem:overloaded").contains("max_prepared_transactions");
        assertThat(bank.notes()).isEmpty();
        assertThat(bank.prepared()).isEmpty();
    }

    @Test
    void initiatorsExceptionHasTheRemedyAmongItsCauses() {
        assertRefused(catchThrowable(
                () -> bank.bean(Journeys.class).run(() -> bank.bean(Notes.class).write("a"))));
        assertRefused(catchThrowable(() ->
                bank.bean(Journeys.class).run(() -> bank.bean(Letters.class).save(new Letter(1, "a")))));

        assertThat(bank.notes()).isEmpty();
        assertThat(bank.query("select count(*) from letter")).containsExactly("0");
    }

    private static void assertRefused(Throwable thrown) {
        assertThat(Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                        .filter(BranchRefusedException.class::isInstance))
                .singleElement()
                .satisfies(refusal -> assertThat(((BranchRefusedException) refusal).isOverload())
                        .isTrue())
                .extracting(Throwable::getMessage)
                .asString()
                .contains("raise max_prepared_transactions");
    }
}

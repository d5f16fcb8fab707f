package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingConsumer;

/** Gives all tests one application context and one database. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@ConcordatTest
abstract class ShopFixture {

    /** Limits the waits for other threads. */
    static final Duration LIMIT = Duration.ofMinutes(2);

    static final String NOTES = "select id from note";

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    final String aborted = UUID.randomUUID().toString();
    final String committed = UUID.randomUUID().toString();

    @Autowired
    ConcordatTester concordat;

    @Autowired
    GlobalTransactionTemplate global;

    @Autowired
    TransactionTemplate local;

    @Autowired
    DataSource dataSource;

    @Autowired
    JdbcTemplate jdbc;

    @Autowired
    Notes notes;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        registry.add("spring.datasource.url", DATABASE::url);
        registry.add("spring.datasource.username", DATABASE::user);
        registry.add("spring.datasource.password", DATABASE::password);
    }

    /** Runs the work in a global transaction that has another branch, and so two phases. */
    void commit(Runnable work) {
        global.execute(transaction -> {
            notes.add("another branch");
            work.run();
            return true;
        });
    }

    /** Lets the work succeed, and then aborts its global transaction. */
    void abort(Runnable work) {
        RuntimeException planned = new IllegalStateException("planned");
        assertThatThrownBy(() -> commit(() -> {
                    work.run();
                    throw planned;
                }))
                .isSameAs(planned);
    }

    /** Writes one id in a transaction that aborts and another in one that commits. The query must find only the latter. */
    void assertParticipates(String query, ThrowingConsumer<String> write) {
        abort(() -> write.accept(aborted));
        commit(() -> write.accept(committed));

        assertOnlyCommitted(query);
    }

    void assertOnlyCommitted(String query) {
        await().atMost(LIMIT).untilAsserted(() -> assertThat(column(query)).contains(committed));
        assertThat(column(query)).doesNotContain(aborted);
    }

    ThrowingConsumer<String> inLocalTransaction(ThrowingConsumer<String> write) {
        return id -> local.executeWithoutResult(status -> write.accept(id));
    }

    List<String> column(String query) {
        return jdbc.query(query, (row, number) -> row.getString(1));
    }
}

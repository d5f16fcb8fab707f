package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.InstalledPostgres;
import java.sql.CallableStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests cursors and long loops. It prefers an installed server, because 14 and 15 need a check of each query. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@Tag("slow")
@Tag("postgresql")
class PostgresCursorsIT {

    private final StatementsService service = InstalledPostgres.preferredIn(() -> new StatementsService(true));
    private final JdbcTemplate jdbc = service.jdbc;

    PostgresCursorsIT() {
        service.plain("main")
                .execute(
                        "create function numbers() returns refcursor language plpgsql as 'declare c refcursor; begin open c for select 7; return c; end'");
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    @AfterAll
    void stop() throws Exception {
        service.close();
    }

    @Nested
    class FetchSizeCases extends FetchSizeContract {
        FetchSizeCases() {
            super(service);
        }
    }

    @Test
    void queryReturnsACursor() throws Exception {
        assertSevenBeforeAndAfterAWrite(
                () -> jdbc.queryForObject("select numbers()", (row, number) -> first(row.getObject(1))));
    }

    @Test
    void callReturnsACursor() throws Exception {
        assertSevenBeforeAndAfterAWrite(() -> jdbc.execute("{? = call numbers()}", (CallableStatement call) -> {
            call.registerOutParameter(1, Types.REF_CURSOR);
            call.execute();
            return first(call.getObject(1));
        }));
    }

    @Test
    void declaredCursorOutlivesItsStatement() throws Exception {
        assertSevenBeforeAndAfterAWrite(() -> {
            jdbc.execute("declare c cursor for select 7");
            int value = jdbc.queryForObject("fetch c", (row, number) -> row.getInt(1));
            jdbc.execute("close c");
            return value;
        });
    }

    private static int first(Object cursor) throws SQLException {
        try (ResultSet rows = (ResultSet) cursor) {
            rows.next();
            return rows.getInt(1);
        }
    }

    private void assertSevenBeforeAndAfterAWrite(Supplier<Integer> read) throws Exception {
        service.global(() -> {
            assertThat(read.get()).isEqualTo(7);
            add(jdbc, "a");
            assertThat(read.get()).isEqualTo(7);
        });
        assertThat(service.committed("main")).containsExactly("a");
    }

    @Test
    void fourConcurrentLoopsOfFiveThousandSavesCommit() throws Exception {
        List<Throwable> failures = service.concurrently(4, () -> {
            for (int i = 0; i < 5_000; i++) {
                service.local.executeWithoutResult(
                        status -> jdbc.update("insert into item (name) values (gen_random_uuid())"));
            }
            // The test server's lock table is larger than the default one, and would not overflow.
            assertThat(jdbc.queryForObject(
                            "select count(*) from pg_locks where locktype = 'transactionid' and pid = pg_backend_pid()",
                            Integer.class))
                    .isEqualTo(2);
        });

        assertThat(failures).isEmpty();
        assertThat(service.committed("main")).hasSize(20_000);
    }
}

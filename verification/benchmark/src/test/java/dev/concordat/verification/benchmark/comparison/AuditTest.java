package dev.concordat.verification.benchmark.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.benchmark.app.Load;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Damages databases that hold one order and one payment, so that each condition is seen to fail. */
class AuditTest {

    private static final Ledger LEDGER = Ledger.EMPTY.plus(new Load.Orders(1, 1), LedgerTest.result(1, 0, 0));

    private static Databases databases;

    @BeforeAll
    static void placeAndPay() throws IOException {
        databases = new Databases(DatabaseServer.start(Case.Engine.POSTGRESQL, 20), 1, false);
        databases.jdbc("orders").execute("""
                update warehouse set ytd = 5, payments = 1;
                update district set ytd = 5, next_order = 2 where id = 0;
                insert into customer_order (id, district, order_number, line_count) values (1, 0, 1, 1);
                insert into new_order values (1, 0, 1);
                insert into order_line (id, order_id, district, item, supplier, quantity) values (1, 1, 0, 7, 0, 3)
                """);
        databases.jdbc("stock").execute("update stock set ytd = 3, first_lines = 1 where id = 7");
        databases.jdbc("customers").execute("""
                update customer set balance = -5, ytd_payment = 5 where id = 2;
                insert into history (id, customer, district, warehouse, amount) values (1, 2, 0, 0, 5)
                """);
    }

    @AfterAll
    static void stop() {
        databases.close();
    }

    @Test
    void acceptsWholeTransactions() {
        assertThat(databases.audit(LEDGER)).isEqualTo(Audit.Findings.NONE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders    | update district set ytd = 0                            | 0 | 1, 9
            orders    | update district set next_order = 1                     | 0 | 2
            orders    | insert into new_order values (3, 0, 3)                 | 0 | 2, 3, 5, 11
            orders    | delete from order_line                                 | 0 | 4, 6, stock
            orders    | update order_line set delivered = now()                | 0 | 7
            customers | delete from history                                    | 1 | 8, 9, 10, acknowledged commits
            customers | update customer set ytd_payment = 0                    | 0 | 12
            stock     | update stock set ytd = 1, first_lines = 1 where id = 8 | 1 | stock
            stock     | update account set balance = 1 where id = 0            | 1 | acknowledged commits
            """)
    void findsDamage(String service, String damage, long inconsistent, String violated) {
        databases.jdbc(service).execute("begin; " + damage);
        try {
            assertThat(databases.audit(LEDGER))
                    .isEqualTo(new Audit.Findings(inconsistent, List.of(violated.split(", "))));
        } finally {
            databases.jdbc(service).execute("rollback");
        }
    }
}

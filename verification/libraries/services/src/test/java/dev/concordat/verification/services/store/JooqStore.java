package dev.concordat.verification.services.store;

import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.table;

import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Service;
import java.util.List;
import javax.sql.DataSource;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;

/** Connects jOOQ as Spring Boot does. Its context is not a bean, because Spring needs a second to scan its methods. */
final class JooqStore implements Store {

    private final DSLContext sql;

    JooqStore(DataSource dataSource, Service service) {
        sql = DSL.using(
                new TransactionAwareDataSourceProxy(dataSource),
                service.server() == Server.MARIADB ? SQLDialect.MARIADB : SQLDialect.POSTGRES);
    }

    @Override
    public int balance(int customer) {
        return sql.select(field("balance", Integer.class))
                .from("wallet")
                .where(field("id").eq(customer))
                .fetchSingle()
                .value1();
    }

    @Override
    public void setBalance(int customer, int balance) {
        sql.update(table("wallet"))
                .set(field("balance", Integer.class), balance)
                .where(field("id").eq(customer))
                .execute();
    }

    @Override
    public List<String> items(int customer) {
        return sql.select(field("id"))
                .from("item")
                .where(field("customer_id").eq(customer))
                .fetch(0, String.class);
    }

    @Override
    public void insert(int customer, String item) {
        sql.batch(sql.insertInto(table("item"), field("id"), field("customer_id"))
                        .values(item, customer))
                .execute();
    }

    @Override
    public void delete(String item) {
        sql.deleteFrom(table("item")).where(field("id").eq(item)).execute();
    }
}

package dev.concordat.verification.bookshop;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Writes the records of a sale in ordinary local transactions. */
@Service
public class Sales {

    private final SaleRepository sales;
    private final JdbcTemplate jdbc;
    private final JdbcTemplate warehouse;
    private final JdbcTemplate tenants;
    private final ApplicationEventPublisher events;

    Sales(
            SaleRepository sales,
            JdbcTemplate jdbc,
            @Qualifier("warehouse") JdbcTemplate warehouse,
            @Qualifier("tenants") JdbcTemplate tenants,
            ApplicationEventPublisher events) {
        this.sales = sales;
        this.jdbc = jdbc;
        this.warehouse = warehouse;
        this.tenants = tenants;
        this.events = events;
    }

    /** The event published when a sale is saved. */
    public record Sold(String writeToTenant) {}

    @Transactional
    public void sell(String book) {
        sales.save(new Sale(book));
        jdbc.update("insert into receipt (book) values (?)", book);
        events.publishEvent(new Sold(book));
    }

    @Transactional
    public void sellThroughFunction(String book) {
        jdbc.query("select write_receipt(?)", row -> {}, book);
    }

    /** Writes under the tenant's database role, as row-level security requires. */
    @Transactional
    public void sellAs(String role, String book) {
        jdbc.execute("set local role " + role);
        jdbc.update("insert into receipt (book) values (?)", book);
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void writeInNewTransaction(String book) {
        jdbc.update("insert into receipt (book) values (?)", book);
    }

    @Transactional("warehouseTransactionManager")
    public void writeToWarehouse(String book) {
        warehouse.update("insert into receipt (book) values (?)", book);
    }

    @Transactional("tenantTransactionManager")
    public void writeToTenant(String book) {
        tenants.update("insert into receipt (book) values (?)", book);
    }
}

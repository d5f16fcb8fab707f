package dev.concordat.participant.shop;

import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.ServiceClient;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.WarmContexts;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The running shop application, with direct access to its databases. */
public final class RunningShop implements AutoCloseable {

    private final ConfigurableApplicationContext context;
    private final ServiceClient client;

    private RunningShop(ConfigurableApplicationContext context) {
        this.context = context;
        this.client = new ServiceClient(context);
    }

    /** Starts the shop on these databases, which are keyed by pool name. */
    public static RunningShop start(Map<String, Database> databases, StubCoordinator coordinator, String... more) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("server.port", "0");
        all.put("spring.main.banner-mode", "off");
        all.put("spring.application.name", "shop");
        all.put("spring.autoconfigure.exclude", RunningNotes.RESILIENCE4J);
        all.put("concordat.coordinator.urls", coordinator.url());
        all.put("concordat.recovery.grace", "1h");
        all.put("concordat.participant.excluded-data-sources", "archive");
        databases.forEach((name, database) -> {
            all.put("shop." + name + ".url", database.url());
            all.put("shop." + name + ".user", database.user());
            all.put("shop." + name + ".password", database.password());
        });
        for (String property : more) {
            int equals = property.indexOf('=');
            all.put(property.substring(0, equals), property.substring(equals + 1));
        }
        String[] arguments = all.entrySet().stream()
                .map(property -> "--" + property.getKey() + "=" + property.getValue())
                .toArray(String[]::new);
        return new RunningShop(new SpringApplicationBuilder(ShopApplication.class)
                .contextFactory(new WarmContexts())
                .web(WebApplicationType.SERVLET)
                .run(arguments));
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    public DataSource dataSource(String name) {
        return context.getBean(name, DataSource.class);
    }

    /** Writes a note through that DataSource in a new local transaction, and runs {@code more} inside it. */
    public void write(String dataSource, String text, Runnable more) {
        DataSource source = dataSource(dataSource);
        new TransactionTemplate(new JdbcTransactionManager(source)).executeWithoutResult(status -> {
            new JdbcTemplate(source).update("insert into note (text) values (?)", text);
            more.run();
        });
    }

    public void write(String dataSource, String text) {
        write(dataSource, text, () -> {});
    }

    /** Executes an order for one branch, and returns the JSON of its result. */
    public String order(String order, String transaction, String branch) {
        return client.order(order, transaction, branch);
    }

    @Override
    public void close() {
        context.close();
    }
}

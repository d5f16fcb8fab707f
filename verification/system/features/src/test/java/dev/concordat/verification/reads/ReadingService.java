package dev.concordat.verification.reads;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.site.Deployment;
import dev.concordat.verification.support.Database;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** A service that consents to snapshots and has only the beans that a test registers. The bean {@code excluded} is excluded. */
record ReadingService(ConfigurableApplicationContext context, GlobalTransactionOptions options)
        implements AutoCloseable {

    @EnableAutoConfiguration
    static class Application {}

    static ReadingService start(String name, URI coordinator, Consumer<GenericApplicationContext> beans) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("spring.application.name", name);
        settings.put("spring.main.web-application-type", "none");
        settings.put("concordat.coordinator.urls", coordinator.toString());
        settings.put("concordat.participant.snapshots", "true");
        settings.put("concordat.participant.excluded-data-sources", "excluded");
        settings.put(
                "spring.autoconfigure.exclude",
                ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                        .filter(each -> !each.matches(".*(concordat|\\.aop\\.|\\.context\\.|\\.jackson\\.).*"))
                        .collect(Collectors.joining(",")));
        return new ReadingService(
                new SpringApplicationBuilder(Application.class)
                        .initializers((GenericApplicationContext context) -> beans.accept(context))
                        .run(Deployment.arguments(settings).toArray(String[]::new)),
                GlobalTransactionOptions.DEFAULTS.withSnapshot(name));
    }

    static HikariDataSource pool(Database database) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(2);
        return pool;
    }

    DataSource dataSource(String name) {
        return context.getBean(name, DataSource.class);
    }

    JdbcTemplate jdbc(String dataSource) {
        return new JdbcTemplate(dataSource(dataSource));
    }

    GlobalTransactionTemplate template() {
        return context.getBean(GlobalTransactionTemplate.class);
    }

    <T> T read(Callable<T> work) throws Exception {
        return template().execute(options, transaction -> work.call());
    }

    @Override
    public void close() {
        context.close();
    }
}

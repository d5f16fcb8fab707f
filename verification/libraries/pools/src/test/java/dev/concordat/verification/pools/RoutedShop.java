package dev.concordat.verification.pools;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.annotation.DS;
import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import com.baomidou.dynamic.datasource.creator.DataSourceProperty;
import com.baomidou.dynamic.datasource.creator.DefaultDataSourceCreator;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.verification.support.Database;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** An application on baomidou's dynamic-datasource. */
@EnableAutoConfiguration
@Import({RoutedShop.Notes.class, RoutedShop.Sources.class})
class RoutedShop {

    /** Writes a note to each source of {@code shop.keys}, and dies after the decision. */
    public static void main(String[] arguments) {
        ConfigurableApplicationContext context = start(List.of(arguments));
        Notes notes = notes(context, context.getEnvironment().getRequiredProperty("shop.early-prepare", Boolean.class));
        String[] keys = context.getEnvironment().getRequiredProperty("shop.keys", String[].class);

        notes.global(() -> List.of(keys).forEach(key -> notes.inNewTransaction(key, () -> notes.insert("killed"))));
        Runtime.getRuntime().halt(0);
    }

    static Notes notes(ConfigurableApplicationContext context, boolean earlyPrepare) {
        return earlyPrepare
                ? context.getAutowireCapableBeanFactory().createBean(EarlyNotes.class)
                : context.getBean(Notes.class);
    }

    static ConfigurableApplicationContext start(List<String> arguments) {
        return new SpringApplicationBuilder(RoutedShop.class)
                .web(WebApplicationType.NONE)
                .run(arguments.toArray(String[]::new));
    }

    static List<String> arguments(URI coordinator, Map<String, Database> sources, String... more) {
        Map<String, String> properties = new TreeMap<>(Map.of(
                "spring.main.banner-mode",
                "off",
                "spring.application.name",
                "shop",
                "spring.datasource.dynamic.enabled",
                "true",
                "spring.datasource.dynamic.strict",
                "true",
                "spring.datasource.dynamic.hikari.min-idle",
                "0",
                "concordat.participant.requires-new",
                "join",
                "concordat.coordinator.urls",
                coordinator.toString()));
        sources.forEach((key, database) -> {
            String prefix = "spring.datasource.dynamic.datasource." + key;
            properties.put(prefix + ".url", database.url());
            properties.put(prefix + ".username", database.user());
            properties.put(prefix + ".password", database.password());
            properties.put(
                    prefix + ".type",
                    key.startsWith("druid")
                            ? "com.alibaba.druid.pool.DruidDataSource"
                            : "com.zaxxer.hikari.HikariDataSource");
        });

        List<String> arguments = new ArrayList<>();
        properties.forEach((name, value) -> arguments.add("--" + name + "=" + value));
        List.of(more).forEach(property -> arguments.add("--" + property));
        return arguments;
    }

    static class Notes {

        private final JdbcTemplate jdbc;

        Notes(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @GlobalTransactional
        public void global(Runnable work) {
            work.run();
        }

        @GlobalTransactional
        @DSTransactional
        public void globalAndAcrossSources(Runnable work) {
            work.run();
        }

        @DSTransactional
        public void acrossSources(Runnable work) {
            work.run();
        }

        @DS("#p0")
        public void on(String key, Runnable work) {
            work.run();
        }

        @DS("#p0")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inNewTransaction(String key, Runnable work) {
            work.run();
        }

        public void insert(String note) {
            jdbc.update("insert into note values (?)", note);
        }

        public List<String> find(String note) {
            return jdbc.query("select text from note where text = ?", (row, number) -> row.getString(1), note);
        }
    }

    /** Selects early prepare. */
    static class EarlyNotes extends Notes {

        EarlyNotes(JdbcTemplate jdbc) {
            super(jdbc);
        }

        @Override
        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        public void global(Runnable work) {
            work.run();
        }

        @Override
        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        @DSTransactional
        public void globalAndAcrossSources(Runnable work) {
            work.run();
        }
    }

    /** Casts the DataSource, as applications do that manage their sources. */
    static class Sources {

        private final DynamicRoutingDataSource router;
        private final DefaultDataSourceCreator creator;

        Sources(DataSource dataSource, DefaultDataSourceCreator creator) {
            this.router = (DynamicRoutingDataSource) dataSource;
            this.creator = creator;
        }

        void add(String key, Database database) {
            DataSourceProperty property = new DataSourceProperty();
            property.setPoolName(key);
            property.setUrl(database.url());
            property.setUsername(database.user());
            property.setPassword(database.password());
            router.addDataSource(key, creator.createDataSource(property));
        }

        DynamicRoutingDataSource router() {
            return router;
        }
    }
}

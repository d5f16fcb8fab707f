package dev.concordat.verification.discovery;

import dev.concordat.verification.support.Database;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A service that knows the coordinators only by their service name, and records numbers in a table. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import(Ledger.Entries.class)
class Ledger {

    static final String SCHEMA = "create table entry (id int primary key)";

    static ConfigurableApplicationContext start(Database database, Registry registry, Workspace workspace) {
        Map<String, String> settings = new LinkedHashMap<>(workspace.bundle());
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", "0");
        settings.put("spring.main.banner-mode", "off");
        settings.put("spring.application.name", database.name());
        settings.put("spring.datasource.url", database.url());
        settings.put("spring.datasource.username", database.user());
        settings.put("spring.datasource.password", database.password());
        settings.put("spring.cloud.compatibility-verifier.enabled", "false");
        settings.put("spring.cloud.service-registry.auto-registration.enabled", "false");
        settings.put("spring.cloud.zookeeper.enabled", "false");
        settings.put("spring.cloud.consul.enabled", "false");
        settings.put("concordat.coordinator.service", "concordat");
        settings.put("concordat.coordinator.token", Coordinators.TOKEN);
        settings.put("concordat.propagation.secrets", "a-secret-that-only-these-tests-use");
        // The result must not depend on how long an election takes on a busy machine.
        for (String limit : List.of("timeout", "coordinator.decision-budget", "recovery.start-wait")) {
            settings.put("concordat." + limit, "60s");
        }
        settings.putAll(registry.serviceSettings());
        return SpringApplication.run(Ledger.class, Workspace.arguments(settings).toArray(String[]::new));
    }

    @RestController
    static class Entries {

        private final JdbcClient jdbc;
        private final int preparedAtStart;

        Entries(JdbcClient jdbc) {
            this.jdbc = jdbc;
            this.preparedAtStart = prepared(jdbc);
        }

        @PostMapping("/entries/{id}")
        @Transactional
        public void add(@PathVariable("id") int id) {
            jdbc.sql("insert into entry values (?)").param(id).update();
        }

        public List<Integer> ids() {
            return jdbc.sql("select abs(id) from entry order by 1")
                    .query((row, index) -> row.getInt(1))
                    .list();
        }

        /** Returns the number of prepared transactions that the application's first database access saw. */
        public int preparedAtStart() {
            return preparedAtStart;
        }

        private static int prepared(JdbcClient jdbc) {
            return jdbc.sql("select count(*) from pg_prepared_xacts")
                    .query(Integer.class)
                    .single();
        }
    }
}

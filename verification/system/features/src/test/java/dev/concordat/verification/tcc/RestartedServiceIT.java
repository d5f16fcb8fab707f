package dev.concordat.verification.tcc;

import static dev.concordat.verification.tcc.EntityCases.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.http.MediaType;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/** Tests branches that are open while their service is replaced by a version whose try uses another database. */
@Tag("slow")
class RestartedServiceIT {

    private static final Database FIRST = SharedServers.shared().createDatabase("tcc_first");
    private static final Database SECOND = SharedServers.shared().createDatabase("tcc_second");

    static class Databases {
        @Bean
        @Primary
        DataSource first() {
            return pool(FIRST);
        }

        @Bean
        DataSource second() {
            return pool(SECOND);
        }

        @Bean
        @Primary
        PlatformTransactionManager firstManager(DataSource first) {
            return new DataSourceTransactionManager(first);
        }

        @Bean
        PlatformTransactionManager secondManager(@Qualifier("second") DataSource second) {
            return new DataSourceTransactionManager(second);
        }

        private static DataSource pool(Database database) {
            return DataSourceBuilder.create()
                    .url(database.url())
                    .username(database.user())
                    .password(database.password())
                    .build();
        }
    }

    static class OldVersion {
        @TccBranch(name = "take", confirm = "ship", cancel = "putBack")
        public void take(String item) {}

        void ship(String item) {
            throw new IllegalStateException("planned");
        }

        void putBack(String item) {
            throw new IllegalStateException("planned");
        }
    }

    static class NewVersion {
        private final List<String> handled = new CopyOnWriteArrayList<>();

        List<String> handled() {
            return handled;
        }

        @TccBranch(name = "take", confirm = "ship", cancel = "putBack")
        @Transactional("secondManager")
        public void take(String item) {}

        void ship(String item) {
            handled.add("ship " + item);
        }

        void putBack(String item) {
            handled.add("put back " + item);
        }
    }

    @Test
    void finishesOpenBranchesExceptTheResolvedOne() {
        Map<String, String> settings = Applications.settings("tcc-restarted", FIRST);
        settings.put("concordat.recovery.interval", "100ms");
        try (ConfigurableApplicationContext service = Applications.start(settings, Databases.class, OldVersion.class)) {
            GlobalTransactionTemplate global = service.getBean(GlobalTransactionTemplate.class);
            global.execute(transaction -> {
                service.getBean(OldVersion.class).take("committed");
                return true;
            });
            assertThatThrownBy(() -> global.execute(transaction -> {
                        // The lock's guards cancel their branches too.
                        GlobalTransactionContext.lock("tcc-restarted");
                        service.getBean(OldVersion.class).take("aborted");
                        service.getBean(OldVersion.class).take("resolved");
                        throw new IllegalStateException("planned");
                    }))
                    .hasMessage("planned");
            eventually()
                    .until(() -> SharedServers.query(FIRST, "select 1 from concordat_tcc where failures = 0")
                            .isEmpty());
        }
        String branch = SharedServers.query(
                        FIRST,
                        "select transaction_id || '/branches/' || branch from concordat_tcc where arguments like '%resolved%'")
                .getFirst();
        RestClient.create()
                .post()
                .uri(SharedServers.shared().coordinator().resolve("/v1/transactions/" + branch + "/resolve"))
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of("outcome", "aborted", "reason", "put back manually"))
                .retrieve()
                .toBodilessEntity();

        try (ConfigurableApplicationContext service = Applications.start(settings, Databases.class, NewVersion.class)) {
            eventually()
                    .untilAsserted(() -> assertThat(SharedServers.query(FIRST, "select state from concordat_tcc"))
                            .containsExactlyInAnyOrder("confirmed", "cancelled", "cancelled"));

            assertThat(service.getBean(NewVersion.class).handled())
                    .containsExactlyInAnyOrder("ship committed", "put back aborted");
        }
    }
}

package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import io.seata.spring.annotation.GlobalTransactional;
import jakarta.ws.rs.client.Client;
import jakarta.ws.rs.client.WebTarget;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.seata.rm.datasource.DataSourceProxy;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;
import org.apache.seata.spring.annotation.GlobalTransactionScanner;
import org.apache.shardingsphere.driver.jdbc.core.connection.ShardingSphereConnection;
import org.apache.shardingsphere.driver.jdbc.core.datasource.ShardingSphereDataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.amqp.rabbitmq.client.RabbitAmqpTemplate;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.ws.client.core.WebServiceTemplate;
import org.springframework.ws.client.core.support.WebServiceGatewaySupport;

/** Tests that the startup names the beans that cannot participate. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class UnsupportedPartsIT {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();
    private static final String SHARDED = "shards,shardPool";
    private static final String OTHERS = "seataProxy,client,target,soap,gateway,orders,seats,scanner,amqp,producer";

    @AutoClose
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withPropertyValues(ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                    .filter(name -> !name.startsWith("dev.concordat.participant."))
                    .collect(Collectors.joining(",", "spring.autoconfigure.exclude=", "")))
            .withUserConfiguration(Parts.class)
            .withPropertyValues(
                    "spring.application.name=shop",
                    "concordat.propagation.accept-unsigned=true",
                    "concordat.coordinator.urls=" + coordinator.url());

    @Test
    void failureNamesEachBean() {
        runner.run(context -> assertThat(context)
                .getFailure()
                .hasMessageContainingAll(Stream.of((SHARDED + "," + OTHERS).split(",", -1))
                        .map(bean -> "'" + bean + "'")
                        .toArray(String[]::new)));
    }

    @Test
    void shardedDataSourceThatIsOnlyLeftOutOfTheReportRefusesTransactions() {
        runner.withPropertyValues("concordat.excluded-beans=" + SHARDED + "," + OTHERS)
                .run(context -> assertThatThrownBy(() -> queryShards(context))
                        .hasMessageContaining("ShardingSphere-JDBC")
                        .hasMessageContaining("concordat.participant.excluded-data-sources=shards"));
    }

    @Test
    void startupFailsUntilTheBeansAreExcluded(CapturedOutput output) {

        String[] exclusions = {
            "concordat.participant.excluded-data-sources=" + SHARDED, "concordat.excluded-beans=" + OTHERS
        };

        runner.withPropertyValues(exclusions)
                .run(context -> assertThat(queryShards(context)).isEqualTo(1));
        assertThat(output).doesNotContain("is not supported in global");

        runner.withPropertyValues("concordat.excluded-beans=" + OTHERS.replace("soap,", ""))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll("ShardingSphere-JDBC", "Spring WS", "concordat.excluded-beans=soap.")
                        .hasMessageFindingMatch("excluded-data-sources=(shards,shardPool|shardPool,shards) "));
    }

    private static Object queryShards(ApplicationContext context) {
        JdbcTemplate shards = new JdbcTemplate(context.getBean("shards", DataSource.class));
        return context.getBean(GlobalTransactionTemplate.class)
                .execute(
                        GlobalTransactionOptions.DEFAULTS,
                        transaction -> shards.queryForList("select 1").size());
    }

    @EnableAutoConfiguration
    static class Parts {

        @Bean
        DataSource shards() {
            return connected(new ShardingSphereDataSource());
        }

        /** A pool on ShardingSphere's JDBC driver. */
        @Bean
        DataSource shardPool() throws SQLException {
            Connection connection = mock(ShardingSphereConnection.class);
            when(connection.isWrapperFor(ShardingSphereConnection.class)).thenReturn(true);
            DataSource driver = mock(DataSource.class);
            when(driver.getConnection()).thenReturn(connection);
            HikariDataSource pool = new HikariDataSource();
            pool.setDataSource(driver);
            return pool;
        }

        @Bean
        DataSource seataProxy() {
            return connected(new DataSourceProxy());
        }

        @Bean
        DataSource plain() {
            return connected(new DriverManagerDataSource());
        }

        @Bean
        Client client() {
            return mock(Client.class);
        }

        @Bean
        @Lazy
        WebTarget target() {
            throw new AssertionError("the check must create no bean");
        }

        @Bean
        @Lazy
        WebServiceTemplate soap() {
            return new WebServiceTemplate();
        }

        @Bean
        Object gateway() {
            return new WebServiceGatewaySupport() {};
        }

        @Bean
        Orders orders() {
            return new Orders();
        }

        @Bean
        Object seats() {
            return (Seats) () -> {};
        }

        @Bean
        GlobalTransactionScanner scanner() {
            return new GlobalTransactionScanner();
        }

        @Bean
        RabbitAmqpTemplate amqp() {
            return new RabbitAmqpTemplate();
        }

        @Bean
        Producer producer() {
            return new Producer() {};
        }

        private static DataSource connected(DriverManagerDataSource dataSource) {
            dataSource.setUrl(DATABASE.url());
            dataSource.setUsername(DATABASE.user());
            dataSource.setPassword(DATABASE.password());
            return dataSource;
        }
    }

    static class Orders {

        @GlobalTransactional
        public void place() {}
    }

    interface Seats {

        @TwoPhaseBusinessAction
        void reserve();
    }
}

package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionTemplate;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests the most specific type by which each pool's bean can be injected. */
@Tag("slow")
class PoolInjectionIT {

    @ParameterizedTest
    @CsvSource({
        "HIKARI, com.zaxxer.hikari.HikariDataSource",
        "TOMCAT, org.apache.tomcat.jdbc.pool.DataSource",
        "DBCP2, org.apache.commons.dbcp2.BasicDataSource",
        "DRUID, com.alibaba.druid.pool.DruidDataSourceMBean",
        "C3P0, com.mchange.v2.c3p0.PooledDataSource",
        "AGROAL, io.agroal.api.AgroalDataSource"
    })
    void beanHasThePoolsTypeAndParticipates(Pool kind, Class<?> type) {
        DataSource pool = kind.create(RunningService.createDatabase(Server.POSTGRESQL), 4, true);
        try (RunningService service = RunningService.start(pool)) {
            DataSource bean = (DataSource) service.context().getBean(type);

            assertThatThrownBy(() -> service.context()
                            .getBean(GlobalTransactionTemplate.class)
                            .execute(transaction -> {
                                new JdbcTemplate(bean).update("update account set balance = 100");
                                if (bean instanceof org.apache.tomcat.jdbc.pool.DataSource tomcat) {
                                    assertThatThrownBy(tomcat::getConnectionAsync)
                                            .hasMessageContaining("Use getConnection()");
                                }
                                throw new IllegalStateException("sold out");
                            }))
                    .hasMessage("sold out");

            assertThat(service.balance()).isZero();
        } finally {
            Pool.close(pool);
        }
    }
}

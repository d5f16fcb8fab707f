package dev.concordat.participant.internal.feature.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.detection.IndependentPackages;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.jdbc.metadata.HikariDataSourcePoolMetadata;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests that the guard of an excluded DataSource can replace its bean. */
class OutsideSnapshotGuardTest {

    private final OutsideSnapshotGuard guard = new OutsideSnapshotGuard("excluded", IndependentPackages.DEFAULTS);

    @Test
    void excludedDataSourceKeepsItsClass() {
        assertThat(guard.wrap(new DriverManagerDataSource())).isInstanceOf(DriverManagerDataSource.class);
    }

    @Test
    void excludedHikariPoolKeepsItsMetrics() throws SQLException {
        DataSource driver = mock();
        when(driver.getConnection()).thenAnswer(call -> mock(Connection.class));
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(driver);
            HikariDataSource bean = (HikariDataSource) guard.wrap(pool);

            Connection connection = bean.getConnection();

            assertThat(new HikariDataSourcePoolMetadata(bean).getActive()).isOne();
            connection.close();
        }
    }
}

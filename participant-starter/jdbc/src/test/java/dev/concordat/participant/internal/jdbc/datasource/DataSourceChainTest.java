package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.zaxxer.hikari.HikariDataSource;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import dev.concordat.participant.internal.jdbc.pool.ApplicationPool;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Tests finding the targets behind a DataSource without opening a connection. */
class DataSourceChainTest {

    private final DataSource plain = new DriverManagerDataSource();
    private final DataSource other = new DriverManagerDataSource();
    private final DataSource ours = new RefusingDataSource(plain, "ours");

    private static DataSource routing(Map<Object, DataSource> targets, @Nullable DataSource preset) {
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "nobody asks";
            }
        };
        routing.setTargetDataSources(new LinkedHashMap<>(targets));
        if (preset != null) {
            routing.setDefaultTargetDataSource(preset);
        }
        routing.afterPropertiesSet();
        return routing;
    }

    @Test
    void wrapperOfAnEnlistingDataSourceEnlists() {
        assertThat(DataSourceChain.enlists(new DelegatingDataSource(ours))).isTrue();
        assertThat(DataSourceChain.enlists(new DelegatingDataSource(plain))).isFalse();
        assertThat(DataSourceChain.enlists(new DelegatingDataSource())).isFalse();
    }

    @Test
    void dataSourceThatUnwrapsToAnEnlistingOneEnlists() throws SQLException {
        DataSource transparent = mock();
        when(transparent.isWrapperFor(EnlistingDataSource.class)).thenReturn(true);

        assertThat(DataSourceChain.enlists(transparent)).isTrue();
    }

    @Test
    void routingDataSourceEnlistsIfAllTargetsDo() {
        assertThat(DataSourceChain.enlists(routing(Map.of("a", ours), ours))).isTrue();
        assertThat(DataSourceChain.enlists(routing(Map.of("a", ours), plain))).isFalse();
        assertThat(DataSourceChain.enlists(routing(Map.of(), null))).isFalse();
    }

    @Test
    void targetIsNamedByBeanAndLookupKey() {
        DataSource routing = routing(Map.of("a", new DelegatingDataSource(plain)), other);

        assertThat(DataSourceChain.leaves("tenants", new DelegatingDataSource(routing)))
                .containsExactly(Map.entry("tenants[a]", plain), Map.entry("tenants[default]", other));
    }

    @Test
    void targetReachedTwiceIsListedOnce() {
        assertThat(DataSourceChain.leaves("tenants", routing(Map.of("a", plain), plain)))
                .containsExactly(Map.entry("tenants[a]", plain));
    }

    @Test
    void poolIsFoundByUnwrapping() {
        try (HikariDataSource pool = new HikariDataSource()) {
            assertThat(DataSourceChain.unwrapPool(new DelegatingDataSource(pool)))
                    .isSameAs(pool);
            assertThat(DataSourceChain.unwrapPool(plain)).isSameAs(plain);
        }
    }

    @Test
    void dataSourceThatThrowsOnUnwrapWrapsNothing() {
        DataSource throwing = new DelegatingDataSource(plain) {
            @Override
            public boolean isWrapperFor(Class<?> type) throws SQLException {
                throw new SQLException("not supported");
            }
        };
        DataSource misreporting = new DelegatingDataSource(plain) {
            @Override
            public boolean isWrapperFor(Class<?> type) {
                return true;
            }
        };

        assertThat(DataSourceChain.isWrapperFor(throwing, HikariDataSource.class))
                .isFalse();
        assertThat(ApplicationPool.of(throwing)).isEmpty();
        assertThat(ApplicationPool.of(misreporting)).isEmpty();
    }
}

package dev.concordat.verification.pools;

import com.p6spy.engine.spy.P6DataSource;
import javax.sql.DataSource;
import net.ttddyy.dsproxy.support.ProxyDataSourceBuilder;

/** The logging proxies that applications put around a pool. */
public enum JdbcProxy {
    NONE,
    P6SPY,
    DATASOURCE_PROXY;

    public DataSource wrap(DataSource pool) {
        return switch (this) {
            case NONE -> pool;
            case P6SPY -> new P6DataSource(pool);
            case DATASOURCE_PROXY -> ProxyDataSourceBuilder.create(pool).build();
        };
    }
}

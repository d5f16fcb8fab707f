package dev.concordat.participant.shop;

import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Routes to one database per tenant. {@link #selectDynamic} simulates a target that is created at run time. */
public final class Tenants extends AbstractRoutingDataSource {

    private static final ThreadLocal<@Nullable String> TENANT = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable DataSource> ON_THE_FLY = new ThreadLocal<>();

    public void select(@Nullable String name) {
        TENANT.set(name);
    }

    public void selectDynamic(@Nullable DataSource dataSource) {
        ON_THE_FLY.set(dataSource);
    }

    @Override
    protected @Nullable Object determineCurrentLookupKey() {
        return TENANT.get();
    }

    @Override
    protected DataSource determineTargetDataSource() {
        DataSource created = ON_THE_FLY.get();
        return created == null ? super.determineTargetDataSource() : created;
    }
}

package dev.concordat.verification.tenants;

import java.util.Map;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Chooses the pool of the tenant's database. */
class TenantRouter extends AbstractRoutingDataSource {

    TenantRouter(Map<Object, Object> poolsByTenant) {
        setTargetDataSources(poolsByTenant);
    }

    @Override
    protected Object determineCurrentLookupKey() {
        return CurrentTenant.get();
    }
}

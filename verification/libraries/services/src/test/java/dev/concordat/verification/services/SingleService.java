package dev.concordat.verification.services;

import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.app.Surroundings;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Service.Setting;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/** One service , its database and a coordinator. */
final class SingleService implements AutoCloseable {

    private final Resources resources = new Resources();
    final InMemoryCoordinator coordinator = resources.add(new InMemoryCoordinator("concordat"));
    final Tables tables;
    private final Instance instance;

    SingleService(Access access, Class<?> beans) throws SQLException {
        Service service = new Service(
                Server.POSTGRESQL, Pool.HIKARI, JdbcProxy.NONE, access, Client.REST_CLIENT, Set.of(Setting.CACHES));
        tables = resources.add(new Tables(service.server()));
        instance = resources.add(new Instance(
                service,
                new Surroundings(),
                tables,
                tables.database,
                4,
                "spring.application.name=single",
                "spring.main.sources=" + beans.getName(),
                "concordat.coordinator.urls=" + coordinator.url()));
    }

    <T> T bean(Class<T> type) {
        return instance.bean(type);
    }

    /** Ends all faults, and waits until every branch has finished. */
    void settle() {
        coordinator.faults().reset();
        Deployment.settle(coordinator, List.of(tables));
    }

    @Override
    public void close() {
        resources.close();
    }
}

package dev.concordat.verification.services;

import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.services.app.Surroundings;
import dev.concordat.verification.services.client.Calls;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.script.Execution;
import dev.concordat.verification.services.script.Script;
import dev.concordat.verification.services.script.ServiceBeans;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/** Three services with the starter, each with its database.  */
final class ScriptedServices implements Execution.Host {

    /** A call back to a waiting service needs connections of its own, two under {@code SUPPORTS}. */
    private static final int POOL_SIZE = 8;

    final Surroundings surroundings = new Surroundings();
    final List<Tables> tables = new ArrayList<>();

    private final List<Instance> instances = new ArrayList<>();
    private final InMemoryCoordinator coordinator;

    ScriptedServices(Service service, Resources resources) throws IOException, SQLException {
        coordinator = resources.add(new InMemoryCoordinator("concordat"));
        for (int index = 0; index < Script.SERVICES; index++) {
            Tables own = resources.add(new Tables(service.server()));
            tables.add(own);
            instances.add(resources.add(new Instance(
                    service,
                    surroundings,
                    own,
                    own.database,
                    POOL_SIZE,
                    "spring.application.name=service-" + index,
                    "spring.main.sources=" + ServiceBeans.class.getName(),
                    "concordat.coordinator.urls=" + coordinator.url())));
        }
    }

    @Override
    public ServiceBeans beans(int service) {
        return instances.get(service).bean(ServiceBeans.class);
    }

    @Override
    public String request(int service, Callable<String> handler) throws Exception {
        int port = instances.get(service).httpPort();
        return send(
                handler,
                path -> Background.await("the request", Background.supply(() -> Sender.post(Sender.url(port, path)))));
    }

    @Override
    public String call(int from, int to, Callable<String> handler) throws Exception {
        Calls client = instances.get(from).bean(Calls.class);
        return send(handler, path -> client.call(Sender.url(instances.get(to).port(), path)));
    }

    /** Turns an error response back into the handler's exception, as a client's error decoder does. */
    private String send(Callable<String> handler, UnaryOperator<String> transport) throws Exception {
        AtomicReference<Exception> thrown = new AtomicReference<>();
        String path = surroundings.serve(() -> {
            try {
                return handler.call();
            } catch (Exception e) {
                thrown.set(e);
                throw e;
            }
        });
        try {
            return transport.apply(path);
        } catch (RuntimeException e) {
            throw thrown.get() == null ? e : thrown.get();
        }
    }

    void settle() {
        Deployment.settle(coordinator, tables);
    }

    void assertConnectionsClean() {
        Background.await("the check of connections and row locks", Background.supply(() -> {
            for (Instance instance : instances) {
                instance.assertPoolUnchanged("the scripts");
            }
            tables.forEach(own -> own.awaitUnlocked(0));
            return true;
        }));
    }
}

package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.feature.tcc.TccRuntime.ParticipantComponents;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.transaction.PlatformTransactionManager;

/** Creates and registers a resource for each transaction manager that has, or may have had, TCC methods. Thread-safe. */
final class TccResources {

    private final TccManagers managers;
    private final TccHandlers handlers;
    private final Map<PlatformTransactionManager, TccResource> byManager = new ConcurrentHashMap<>();
    private final Map<String, TccRouter> byMethod = new ConcurrentHashMap<>();

    TccResources(TccManagers managers, TccHandlers handlers) {
        this.managers = managers;
        this.handlers = handlers;
    }

    Collection<TccResource> all() {
        return byManager.values();
    }

    Optional<TccResource> ofMethod(String name) {
        return Optional.ofNullable(byMethod.get(name)).map(TccRouter::primary);
    }

    /** Returns the router under whose name the method's tries are enlisted. */
    TccRouter register(TccMethod method, ParticipantComponents participant) {
        TccRouter existing = byMethod.get(method.name());
        if (existing != null) {
            return existing;
        }
        PlatformTransactionManager manager = managers.of(method);
        TccResource resource = resource(manager, managers.dataSource(method, manager), participant);
        resource.database().requireTable();
        TccRouter router = new TccRouter(managers.resourceName(method), resource, this);
        participant.registry().add(router);
        participant.registry().add(participant.guards());
        byMethod.put(method.name(), router);
        return router;
    }

    /** Makes the branches of former qualifiers reachable, also in databases that no method uses any more. */
    void registerFormer(ParticipantComponents participant) {
        Map<String, TccResource> byName = new HashMap<>();
        managers.byResourceName()
                .forEach((name, manager) -> TccManagers.usableDataSource(manager)
                        .ifPresent(dataSource -> byName.put(
                                name,
                                all().stream()
                                        .filter(resource ->
                                                resource.database().dataSource().equals(dataSource))
                                        .findFirst()
                                        .orElseGet(() -> {
                                            TccResource former = resource(manager, dataSource, participant);
                                            if (!participant.registry().contains(name)) {
                                                participant.registry().add(new TccRouter(name, former, this));
                                            }
                                            return former;
                                        }))));
        participant
                .registry()
                .setFallback(name -> name.startsWith(TccManagers.DEFAULT_NAME)
                        ? Optional.of(new TccRouter(name, byName.get(name), this))
                        : Optional.empty());
    }

    private TccResource resource(
            PlatformTransactionManager manager, DataSource dataSource, ParticipantComponents participant) {
        return byManager.computeIfAbsent(manager, key -> {
            TccDatabase database = new TccDatabase(manager, dataSource, participant.schema());
            return new TccResource(
                    database,
                    handlers,
                    new TccScan(database, participant.callbacks()),
                    new RunningHandlers(participant.laneSize(), System::nanoTime),
                    participant.queries());
        });
    }
}

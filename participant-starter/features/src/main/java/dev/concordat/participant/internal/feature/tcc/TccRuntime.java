package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.feature.lock.PlaceholderBranches;
import dev.concordat.participant.internal.jdbc.dialect.TccStore;
import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.jdbc.purge.PurgeSource;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.spring.settings.TrainingRun;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.util.function.SingletonSupplier;

/** Runs the tries of TCC methods, and registers one resource for each transaction manager that they use. Thread-safe. */
public final class TccRuntime implements SmartInitializingSingleton, DisposableBean, PurgeSource {

    private static final Logger LOG = LoggerFactory.getLogger(TccRuntime.class);

    private final TccMethods methods;
    private final TccManagers managers;
    private final TccValues values;
    private final TccHandlers handlers;
    private final Supplier<@Nullable ParticipantComponents> components;
    private final TccResources resources;

    /** Empty if the starter is disabled. */
    private final Supplier<Optional<ContextlessWork>> contextless;

    private final Map<PurgeTarget, Purge<?>> purges = new ConcurrentHashMap<>();
    private final BackgroundWork background = new BackgroundWork(1);

    /**
     * The parts of a participant that TCC branches need.
     *
     * @param laneSize the number of threads in a lane of phase two
     * @param retention the age from which closed records may be purged; null to keep them
     * @param purged the participants whose records are purged
     */
    public record ParticipantComponents(
            Enlister enlister,
            ResourceRegistry registry,
            TccSchema schema,
            DeferredCallbacks callbacks,
            PlaceholderBranches guards,
            BranchQueries queries,
            int laneSize,
            @Nullable Duration retention,
            List<ParticipantName> purged) {}

    /** The records of one participant in one database. */
    private record PurgeTarget(TccDatabase database, ParticipantName participant) {}

    /**
     * Creates a runtime without resources.
     *
     * @param threadContext called once, when all beans exist or by the first try
     * @param components returns null if the starter is disabled or the application has no DataSource
     */
    public TccRuntime(
            ApplicationContext context,
            TccMethods methods,
            Supplier<TccThreadContext> threadContext,
            Supplier<@Nullable ParticipantComponents> components) {
        this.methods = methods;
        this.contextless = SingletonSupplier.of(() -> Optional.ofNullable(
                context.getBeanProvider(ContextlessWork.class).getIfAvailable()))::obtain;
        // Spring finds the @Qualifier of a bean method only through the bean factory, not through its context.
        this.managers = new TccManagers(
                context.getAutowireCapableBeanFactory() instanceof ListableBeanFactory factory ? factory : context);
        this.values = new TccValues(SingletonSupplier.of(() -> Json.ofApplication(context))::obtain);
        this.handlers = new TccHandlers(context, methods, values, threadContext);
        this.resources = new TccResources(managers, handlers);
        this.components = SingletonSupplier.ofNullable(components);
    }

    @Nullable
    Object invoke(TccMethod method, MethodInvocation call) throws Throwable {
        if (BranchScope.current().isEmpty()) {
            contextless.get().ifPresent(work -> work.check("the try of a TCC branch"));
            return LocalTcc.run(method, managers.of(method), call);
        }
        ParticipantComponents participant = components.get();
        if (participant == null) {
            throw method.invalid("needs a DataSource bean for its records", "Configure a DataSource.");
        }
        TccRouter router = resources.register(method, participant);
        return new TccTry(method, router, values, handlers.threadContext(), call, participant.guards())
                .run(participant.enlister());
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<TccMethod> all = methods.completeStartup();
        all.forEach(managers::of);
        ParticipantComponents participant = all.isEmpty() ? null : components.get();
        if (participant == null) {
            return;
        }
        all.forEach(method -> resources.register(method, participant));
        resources.all().forEach(TccRuntime::createTable);
        resources.registerFormer(participant);
        // Fails the start if a tenant could not be restored.
        handlers.threadContext();
        Duration retention = participant.retention();
        if (retention != null) {
            background.repeat(
                    "purge closed TCC records",
                    Purge.TICK,
                    () -> tables().forEach(table -> purges.computeIfAbsent(table, added -> newPurge(added, retention))
                            .runIfDue()));
        }
    }

    private static void createTable(TccResource resource) {
        try {
            var unused = resource.database().isSupported();
        } catch (DataAccessException e) {
            LOG.warn(
                    "Could not check the table concordat_tcc yet. TCC branches fail until it is reachable, problem={}",
                    e.toString());
        } catch (RuntimeException e) {
            TrainingRun.tolerate(e);
        }
    }

    /** Runs a whole pass of the purge immediately, for tests. */
    public void purge(Duration retention) {
        tables().forEach(table -> newPurge(table, retention).finishPass());
    }

    private List<PurgeTarget> tables() {
        List<ParticipantName> names = Objects.requireNonNull(components.get()).purged();
        return resources.all().stream()
                .flatMap(resource -> names.stream().map(name -> new PurgeTarget(resource.database(), name)))
                .toList();
    }

    private static Purge<?> newPurge(PurgeTarget target, Duration retention) {
        TccPurge table = new TccPurge(target.database(), target.participant());
        return new Purge<>("concordat_tcc", "that of the TCC methods", table, retention, System::nanoTime);
    }

    @Override
    public List<Purge<?>> purges() {
        return List.copyOf(purges.values());
    }

    public void onFailure(TccHandlers.FailureListener listener) {
        handlers.onFailure(listener);
    }

    /** Counts the open branches of the last scans. */
    public long countOpen(Predicate<TccStore.OpenRecord> filter) {
        return resources.all().stream()
                .flatMap(resource -> resource.scan().lastScan().stream())
                .filter(filter)
                .map(openRecord -> openRecord.branch().branch())
                .distinct()
                .count();
    }

    public boolean hasMethods() {
        return methods.hasAny();
    }

    @Override
    public void destroy() {
        resources.all().forEach(resource -> {
            resource.scan().close();
            resource.running().close();
        });
        background.close();
    }
}

package dev.concordat.participant.internal.adapter.dubbo;

import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.dubbo.rpc.model.FrameworkModel;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Connects one Spring context to the filters, which Dubbo creates. It registers in Dubbo's own bean factory, so that several
 * contexts can share a JVM. Thread-safe.
 */
public final class DubboContext implements ApplicationListener<ContextClosedEvent>, Ordered, AutoCloseable {

    /** The contexts of one Dubbo framework. */
    private record Registry(List<DubboContext> contexts) {

        static Registry of(FrameworkModel framework) {
            return framework
                    .getBeanFactory()
                    .getOrRegisterBean(Registry.class, type -> new Registry(new CopyOnWriteArrayList<>()));
        }
    }

    private final ApplicationContext spring;
    private final List<ModuleModel> modules;
    private final List<Registry> registries;
    private final CallOpener outgoing;
    private final Supplier<Optional<IncomingCalls>> incoming;
    private final Runnable drain;

    /**
     * Registers the context.
     *
     * @param incoming returns empty if the application has no participant name
     * @param drain waits for the conversations that this instance holds
     */
    public DubboContext(
            ApplicationContext spring,
            CallOpener outgoing,
            Supplier<Optional<IncomingCalls>> incoming,
            Runnable drain) {
        this.spring = spring;
        this.outgoing = outgoing;
        this.incoming = incoming;
        this.drain = drain;
        modules = List.copyOf(spring.getBeansOfType(ModuleModel.class).values());
        Stream<FrameworkModel> frameworks = modules.isEmpty()
                ? Stream.of(FrameworkModel.defaultModel())
                : modules.stream().map(module -> module.getApplicationModel().getFrameworkModel());
        registries = frameworks.distinct().map(Registry::of).toList();
        registries.forEach(registry -> registry.contexts().add(this));
    }

    /**
     * Returns a function that finds the context which has this module as a bean. A module that was created through Dubbo's API
     * belongs to the only context, if there is just one.
     */
    static Supplier<Optional<DubboContext>> finder(ModuleModel module) {
        List<DubboContext> contexts =
                Registry.of(module.getApplicationModel().getFrameworkModel()).contexts();
        return () -> {
            List<DubboContext> all = List.copyOf(contexts);
            return all.stream()
                    .filter(context -> context.modules.contains(module)
                            || (all.size() == 1 && !module.isLifeCycleManagedExternally()))
                    .findFirst();
        };
    }

    CallOpener outgoing() {
        return outgoing;
    }

    Optional<IncomingCalls> incoming() {
        return incoming.get();
    }

    /** Dubbo stops its services on this event, before any lifecycle bean stops, but a conversation's later calls need them. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        boolean provides = modules.stream()
                .anyMatch(module -> !module.isDestroyed()
                        && !module.getServiceRepository().getExportedServices().isEmpty());
        if (provides && spring.equals(event.getApplicationContext())) {
            drain.run();
        }
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE - 1;
    }

    @Override
    public void close() {
        registries.forEach(registry -> registry.contexts().remove(this));
    }
}

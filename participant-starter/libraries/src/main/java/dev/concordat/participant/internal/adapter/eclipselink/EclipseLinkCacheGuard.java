package dev.concordat.participant.internal.adapter.eclipselink;

import dev.concordat.participant.internal.transaction.guard.SnapshotGuard;
import jakarta.persistence.EntityManager;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;

/** Keeps EclipseLink's shared cache apart from consistent reads and from the writes of branches. EclipseLink is used by reflection. */
public final class EclipseLinkCacheGuard implements BeanPostProcessor {

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractEntityManagerFactoryBean factory) {
            @SuppressWarnings("unchecked") // The type of the field, which has no getter.
            Consumer<EntityManager> own = (Consumer<EntityManager>) EclipseLinkMember.JPA_INITIALIZER.get(factory);
            Consumer<EntityManager> check = new Initializer();
            factory.setEntityManagerInitializer(own == null ? check : check.andThen(own));
        }
        return bean;
    }

    /** Runs for each entity manager of one factory. EclipseLink creates its session for the first. */
    private static final class Initializer implements Consumer<EntityManager> {

        private volatile boolean listening;

        @Override
        public void accept(EntityManager entities) {
            if (entities.getClass().getName().startsWith("org.eclipse.persistence.")) {
                if (!listening) {
                    listen(entities);
                }
                rejectConsistentRead(entities);
            }
        }

        private synchronized void listen(EntityManager entities) {
            if (!listening) {
                EclipseLinkWrites.register(property(entities, "databaseSession"));
            }
            listening = true;
        }
    }

    private static void rejectConsistentRead(EntityManager entities) {
        SnapshotGuard.currentRead()
                .ifPresent(read -> findSharedEntity(entities).ifPresent(entity -> {
                    entities.close();
                    throw SnapshotGuard.reject(
                            read,
                            "EclipseLink's shared cache is on for " + entity
                                    + ", and would mix current data with the snapshot."
                                    + " Set the persistence unit's shared-cache-mode to NONE");
                }));
    }

    private static Optional<String> findSharedEntity(EntityManager entities) {
        return ((Map<?, ?>) property(entities, "databaseSession.descriptors"))
                .values().stream()
                        .filter(EclipseLinkCacheGuard::isShared)
                        .map(descriptor -> String.valueOf(property(descriptor, "javaClassName")))
                        .findFirst();
    }

    static boolean isShared(Object descriptor) {
        return Boolean.FALSE.equals(property(descriptor, "descriptorTypeAggregate"))
                && Boolean.FALSE.equals(property(descriptor, "cachePolicy.isolated"));
    }

    static Object property(Object bean, String path) {
        return Objects.requireNonNull(new BeanWrapperImpl(bean).getPropertyValue(path), path);
    }
}

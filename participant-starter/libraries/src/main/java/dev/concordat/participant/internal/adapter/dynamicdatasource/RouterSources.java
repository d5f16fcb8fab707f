package dev.concordat.participant.internal.adapter.dynamicdatasource;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.ds.ItemDataSource;
import com.baomidou.dynamic.datasource.exception.CannotFindDataSourceException;
import com.baomidou.dynamic.datasource.toolkit.DynamicDataSourceContextHolder;
import dev.concordat.participant.internal.jdbc.datasource.RoutedSources;
import java.util.Comparator;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Finds the sources of one router that are not enlisted yet, and puts the starter's wrappers in their place. Thread-safe. */
@SuppressWarnings("ReferenceEquality") // The router's sources are compared by identity.
final class RouterSources {

    private final String name;
    private final DynamicRoutingDataSource router;
    private final RoutedSources routed;

    RouterSources(String name, DynamicRoutingDataSource router, RoutedSources routed) {
        this.name = name;
        this.router = router;
        this.routed = routed;
    }

    /** Enlists the sources that the router has at its creation. The primary one must be able to participate. */
    synchronized void enlistInitial() {
        if (unhandled().isEmpty()) {
            routed.expectSources(name);
        }

        DataSource primary = primary();
        unhandled().stream()
                .sorted(Comparator.comparing(slot -> slot.entry != primary))
                .forEach(slot -> routed.add(name, slot, slot.entry == primary));
    }

    /** Enlists the sources that have been added since. */
    void enlistAdded() {
        if (!unhandled().isEmpty()) {
            synchronized (this) {
                unhandled().forEach(slot -> routed.add(name, slot, false));
            }
        }
    }

    /** Whether the current thread's {@code @DS} selects another source than the primary one. */
    boolean isRoutedElsewhere() {
        String key = DynamicDataSourceContextHolder.peek();
        return key != null && router.getDataSource(key) != primary();
    }

    private @Nullable DataSource primary() {
        try {
            return router.getDataSource("");
        } catch (CannotFindDataSourceException none) {
            return null;
        }
    }

    private List<Slot> unhandled() {
        return router.getDataSources().entrySet().stream()
                .map(source -> new Slot(source.getKey(), source.getValue()))
                .filter(slot -> !RoutedSources.isHandled(slot.get()))
                .sorted(Comparator.comparing(Slot::key))
                .toList();
    }

    /** An {@link ItemDataSource} stays in the router and gets the wrapper, because applications cast to that class. */
    private final class Slot implements RoutedSources.Source {

        private final String key;
        private volatile DataSource entry;

        Slot(String key, DataSource entry) {
            this.key = key;
            this.entry = entry;
        }

        @Override
        public String key() {
            return key;
        }

        @Override
        public DataSource get() {
            return entry instanceof ItemDataSource item ? item.getDataSource() : entry;
        }

        /** Does not use {@code addDataSource}, which would close the pool. */
        @Override
        public void set(DataSource wrapper) {
            if (entry instanceof ItemDataSource item) {
                item.setDataSource(wrapper);
                return;
            }
            router.getGroupDataSources()
                    .values()
                    .forEach(group -> group.getDataSourceMap().replace(key, entry, wrapper));
            router.getDataSources().replace(key, entry, wrapper);
            entry = wrapper;
        }
    }
}

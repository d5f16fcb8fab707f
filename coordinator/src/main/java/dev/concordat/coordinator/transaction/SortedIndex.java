package dev.concordat.coordinator.transaction;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** A persistent map from keys to sorted sets. It has no entry for an empty set. */
record SortedIndex<K extends Comparable<? super K>, V extends Comparable<? super V>>(TreePMap<K, TreePSet<V>> entries) {

    static <K extends Comparable<? super K>, V extends Comparable<? super V>> SortedIndex<K, V> empty() {
        return new SortedIndex<>(TreePMap.<K, TreePSet<V>>empty());
    }

    TreePSet<V> get(K key) {
        TreePSet<V> values = entries.get(key);
        return values == null ? TreePSet.<V>empty() : values;
    }

    boolean contains(K key) {
        return entries.containsKey(key);
    }

    /** Returns the lowest key, or null if there is none. */
    @Nullable
    K firstKey() {
        return entries.isEmpty() ? null : entries.firstKey();
    }

    /** Returns the values of all keys up to and including {@code last}. */
    List<V> upTo(K last) {
        List<V> values = new ArrayList<>();
        entries.headMap(last, true).values().forEach(values::addAll);
        return values;
    }

    SortedIndex<K, V> plus(K key, V value) {
        return new SortedIndex<>(entries.plus(key, get(key).plus(value)));
    }

    SortedIndex<K, V> minus(K key, V value) {
        TreePSet<V> remaining = get(key).minus(value);
        return new SortedIndex<>(remaining.isEmpty() ? entries.minus(key) : entries.plus(key, remaining));
    }
}

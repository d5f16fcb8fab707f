package dev.concordat.participant.internal.support;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache with a time to live, for data that may be lost without harm. It limits the number of entries, and the total length of the
 * keys that are strings. No value may be much larger than its key. The oldest entry is evicted first. Thread-safe.
 */
public final class ExpiringCache<K, V> {

    private static final int MAX_KEY_CHARACTERS = 1 << 20;

    private final int maxSize;
    private final long ttlNanos;
    private final LongSupplier nanos;
    private final Map<K, Item<V>> items = new LinkedHashMap<>();
    private long keyCharacters;

    private record Item<V>(V value, long storedAt) {}

    /** Creates a cache; {@code nanos} is a monotonic clock, such as {@link System#nanoTime}. */
    public ExpiringCache(int maxSize, Duration ttl, LongSupplier nanos) {
        this.maxSize = maxSize;
        this.ttlNanos = ttl.toNanos();
        this.nanos = nanos;
    }

    /** Stores a value, replacing any entry with the same key and restarting its time to live. */
    public synchronized void put(K key, V value) {
        long now = nanos.getAsLong();
        discard(key);
        evictExpired(now);
        items.put(key, new Item<>(value, now));
        keyCharacters += lengthOf(key);
        while (items.size() > maxSize || keyCharacters > MAX_KEY_CHARACTERS) {
            discard(items.keySet().iterator().next());
        }
    }

    /** Stores a value unless the key is present, and returns whether it did. An existing entry is left unchanged. */
    public synchronized boolean putIfAbsent(K key, V value) {
        if (get(key).isPresent()) {
            return false;
        }
        put(key, value);
        return true;
    }

    /** Returns the value of the key, unless it is absent or expired. */
    public synchronized Optional<V> get(K key) {
        return valueIfUnexpired(items.get(key));
    }

    /** Returns the value of the key, or loads and stores it. The loader holds no lock, so it may run concurrently. */
    public V getOrLoad(K key, Supplier<V> loader) {
        return get(key).orElseGet(() -> {
            V value = loader.get();
            put(key, value);
            return value;
        });
    }

    /** Removes the entry and returns its value, unless it is absent or expired. */
    public synchronized Optional<V> remove(K key) {
        return valueIfUnexpired(discard(key));
    }

    private Optional<V> valueIfUnexpired(@Nullable Item<V> item) {
        return item == null || isExpired(item, nanos.getAsLong()) ? Optional.empty() : Optional.of(item.value());
    }

    private boolean isExpired(Item<V> item, long now) {
        return now - item.storedAt() >= ttlNanos;
    }

    /** Entries are in insertion order, so the expired ones come first. */
    private void evictExpired(long now) {
        while (!items.isEmpty() && isExpired(items.values().iterator().next(), now)) {
            discard(items.keySet().iterator().next());
        }
    }

    private @Nullable Item<V> discard(K key) {
        Item<V> item = items.remove(key);
        keyCharacters -= item == null ? 0 : lengthOf(key);
        return item;
    }

    private static int lengthOf(Object key) {
        return key instanceof String text ? text.length() : 0;
    }

    /** Returns all unexpired entries, oldest first. */
    public synchronized Map<K, V> all() {
        long now = nanos.getAsLong();
        Map<K, V> all = new LinkedHashMap<>();
        items.forEach((key, item) -> {
            if (!isExpired(item, now)) {
                all.put(key, item.value());
            }
        });
        return all;
    }

    /** Returns whether the key of any unexpired entry matches the condition. */
    public synchronized boolean anyKeyMatches(Predicate<K> condition) {
        evictExpired(nanos.getAsLong());
        return items.keySet().stream().anyMatch(condition);
    }

    /** Returns the keys of the unexpired entries that match the condition. */
    public synchronized List<K> keys(Predicate<K> condition) {
        evictExpired(nanos.getAsLong());
        return items.keySet().stream().filter(condition).toList();
    }

    /** Returns the number of entries, including expired ones that have not been removed yet. */
    public synchronized int size() {
        return items.size();
    }
}

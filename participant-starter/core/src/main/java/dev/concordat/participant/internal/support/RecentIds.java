package dev.concordat.participant.internal.support;

import dev.concordat.protocol.internal.Sha256;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers a small value for each of the most recently added ids, in under 40 bytes per id. An {@link ExpiringCache} with its keys
 * takes six times as much, which is too much for entries that every transaction leaves. This stores 128 bits of each id's SHA-256
 * hash in a ring, so it cannot list the ids. Thread-safe.
 */
public final class RecentIds<V> {

    private static final int CAPACITY = 10_000;
    private static final int BUCKETS = 2_048;

    // The fields of an entry in the ring.
    private static final int HIGH = 0;
    private static final int LOW = 1;
    private static final int STORED_AT = 2;
    private static final int PREVIOUS_IN_BUCKET = 3;
    private static final int FIELDS = 4;

    private final long ttlNanos;
    private final LongSupplier nanos;

    /** Entries are numbered from 1 and linked by number, so a link to an overwritten entry is recognized by its age. */
    private volatile long newest;

    private long[] newestInBucket = {};
    private long[] ring = {};
    private @Nullable Object[] values = {};

    /** Creates an instance for 10,000 ids; {@code nanos} is a monotonic clock. */
    public RecentIds(Duration ttl, LongSupplier nanos) {
        this.ttlNanos = ttl.toNanos();
        this.nanos = nanos;
    }

    /** Stores a value and restarts its time to live. It stays until at least 5,000 more were stored, and 10,000 if the id is new. */
    public void put(String id, V value) {
        ByteBuffer hash = ByteBuffer.wrap(Sha256.of(id));
        long high = hash.getLong();
        long low = hash.getLong();
        synchronized (this) {
            int found = find(high, low, CAPACITY / 2);
            int slot = found < 0 ? append(high, low) : found;
            ring[slot * FIELDS + STORED_AT] = nanos.getAsLong();
            values[slot] = value;
        }
    }

    /** Returns the value of the id, unless it is absent or expired. */
    @SuppressWarnings("unchecked") // Only put stores values.
    public Optional<V> get(String id) {
        if (isEmpty()) {
            return Optional.empty();
        }
        ByteBuffer hash = ByteBuffer.wrap(Sha256.of(id));
        synchronized (this) {
            int slot = find(hash.getLong(), hash.getLong(), CAPACITY);
            return slot < 0 || nanos.getAsLong() - ring[slot * FIELDS + STORED_AT] >= ttlNanos
                    ? Optional.empty()
                    : Optional.ofNullable((V) values[slot]);
        }
    }

    /** Whether nothing was ever stored. */
    public boolean isEmpty() {
        return newest == 0;
    }

    /** Whether an id was evicted to make room. */
    public boolean hasEvicted() {
        return newest > CAPACITY;
    }

    /** Searches the newest {@code depth} entries, newest first, and returns the slot or -1. */
    private int find(long high, long low, int depth) {
        long number = isEmpty() ? 0 : newestInBucket[bucketOf(low)];
        while (number > Math.max(0, newest - depth)) {
            int slot = slotOf(number);
            if (ring[slot * FIELDS + HIGH] == high && ring[slot * FIELDS + LOW] == low) {
                return slot;
            }
            number = ring[slot * FIELDS + PREVIOUS_IN_BUCKET];
        }
        return -1;
    }

    private int append(long high, long low) {
        long number = newest + 1;
        int slot = slotOf(number);
        if (slot == values.length) {
            values = Arrays.copyOf(values, Math.min(CAPACITY, 2 * slot + 16));
            ring = Arrays.copyOf(ring, values.length * FIELDS);
            newestInBucket = Arrays.copyOf(newestInBucket, BUCKETS);
        }
        ring[slot * FIELDS + HIGH] = high;
        ring[slot * FIELDS + LOW] = low;
        ring[slot * FIELDS + PREVIOUS_IN_BUCKET] = newestInBucket[bucketOf(low)];
        newestInBucket[bucketOf(low)] = number;
        newest = number;
        return slot;
    }

    private static int slotOf(long number) {
        return (int) ((number - 1) % CAPACITY);
    }

    private static int bucketOf(long low) {
        return Math.floorMod(low, BUCKETS);
    }
}

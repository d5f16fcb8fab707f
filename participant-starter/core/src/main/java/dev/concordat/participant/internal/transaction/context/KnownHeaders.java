package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.support.RecentIds;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The transaction headers and read-only markers that one application has recently received or issued. On a thread without a
 * scope, only this tells a copy from the header of a program that implements the contract itself. Thread-safe.
 */
public final class KnownHeaders {

    private final RecentIds<Boolean> known = new RecentIds<>(Duration.ofDays(1), System::nanoTime);

    /** Weak, because a client may never complete an exchange. */
    private final Set<Exchange> exchanges = Collections.newSetFromMap(new WeakHashMap<>());

    /** Records the transaction header of an incoming call. */
    public void recordReceived(TransactionHeader header) {
        recordCall(header.transaction(), header.branch());
    }

    /** Records the read-only marker of an incoming call. */
    public void recordReceived(String marker) {
        known.put(marker, true);
    }

    /** Records a call that has a branch. */
    public void recordCall(TransactionId transaction, BranchId branch) {
        known.put(key(transaction, branch), true);
    }

    /** Whether nothing was ever recorded. */
    public boolean isEmpty() {
        return known.isEmpty();
    }

    /** Whether this value of either header was recorded. */
    public boolean contains(String value) {
        return known.get(key(value)).orElse(false);
    }

    /** Records that an adapter passes its header to a client, which may have an adapter of its own. */
    public Exchange beginExchange(BranchScope scope, String value) {
        Exchange exchange = new Exchange(scope, value);
        synchronized (exchanges) {
            exchanges.add(exchange);
        }
        return exchange;
    }

    /** Whether the value is that of an exchange in progress: of this scope, or of any if it is null. */
    public boolean isBeingSent(@Nullable BranchScope scope, String value) {
        Exchange[] current;
        synchronized (exchanges) {
            current = exchanges.toArray(new Exchange[0]);
        }
        String key = key(value);
        for (Exchange exchange : current) {
            if ((scope == null || scope.equals(exchange.scope)) && key.equals(key(exchange.value))) {
                return true;
            }
        }
        return false;
    }

    /** Ignores the other parameters of a transaction header, because a request factory may add one. */
    private static String key(String value) {
        if (value.startsWith("?")) {
            return value;
        }
        try {
            TransactionHeader header = TransactionHeader.parse(value);
            return key(header.transaction(), header.branch());
        } catch (IllegalArgumentException malformed) {
            return value;
        }
    }

    private static String key(TransactionId transaction, BranchId branch) {
        return transaction + "/" + branch.value();
    }

    /** A request on its way through the lower layers of a client. */
    public final class Exchange implements AutoCloseable {
        private final BranchScope scope;
        private final String value;

        private Exchange(BranchScope scope, String value) {
            this.scope = scope;
            this.value = value;
        }

        /** Ends an exchange that a lower client may still send. Without its header, that request would commit by itself. */
        public void cancel() {
            synchronized (exchanges) {
                if (exchanges.contains(this)) {
                    known.put(key(value), false);
                    exchanges.remove(this);
                }
            }
        }

        @Override
        public void close() {
            synchronized (exchanges) {
                exchanges.remove(this);
            }
        }
    }
}

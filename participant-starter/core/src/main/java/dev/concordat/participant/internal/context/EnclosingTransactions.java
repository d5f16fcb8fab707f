package dev.concordat.participant.internal.context;

import dev.concordat.participant.internal.context.LocalTransactions.LocalTransaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The local transactions in which a pipeline was subscribed. In a conversation, the pipeline's work nests in them, because they
 * may be waiting for it.
 */
public record EnclosingTransactions(List<LocalTransaction> all) {

    private static final ThreadLocal<@Nullable EnclosingTransactions> RECEIVED = new ThreadLocal<>();

    /** Returns those that the current thread has received, and its own; null if there are none. */
    public static @Nullable EnclosingTransactions capture() {
        EnclosingTransactions received = RECEIVED.get();
        LocalTransaction own = ThreadBinding.propagatedScope() == null
                ? null
                : LocalTransactions.innermost().orElse(null);
        if (own == null) {
            return received;
        }
        List<LocalTransaction> all = new ArrayList<>(received == null ? List.of() : received.all);
        all.add(own);
        return new EnclosingTransactions(all);
    }

    /** Binds them without the thread's own, so that restoring a captured value leaves nothing behind. */
    public void bind() {
        List<LocalTransaction> others = new ArrayList<>(all);
        LocalTransactions.innermost().ifPresent(others::remove);
        RECEIVED.set(others.isEmpty() ? null : new EnclosingTransactions(others));
    }

    public static void unbind() {
        RECEIVED.remove();
    }

    static boolean include(LocalTransaction local) {
        EnclosingTransactions received = RECEIVED.get();
        return received != null && received.all.contains(local);
    }
}

package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.internal.transaction.context.PlainRequest;
import dev.concordat.participant.internal.transaction.context.ScopeExtension;
import dev.concordat.participant.internal.transaction.context.ThreadBinding;
import dev.concordat.protocol.TransactionId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Finds the {@link History} of the current thread's caller. The calls of a global transaction share one. An instance that has only read
 * does not learn when the transaction ends, so the least recently used histories make room for new ones. Thread-safe.
 */
final class Histories {

    private static final int MAX_TRANSACTIONS = 2_000;
    private static final int MAX_ROWS = 50_000;

    private final SequencedMap<Turn, Shared> shared = new LinkedHashMap<>();
    private final AtomicInteger rows = new AtomicInteger();
    private final BooleanSupplier hasUndecidedWork;

    /** A saga's turns may be days apart, and a repeated turn does not repeat the reads of earlier ones. */
    private record Turn(TransactionId transaction, long number) {}

    /** A running call keeps its history, also after an eviction. */
    private record Attached(History history) implements ScopeExtension {}

    private final class Shared {
        final History history = new History(this::onGrowth);
        private int size;
        private boolean evicted;

        private synchronized void onGrowth(int change) {
            size += change;
            rows.addAndGet(evicted ? 0 : change);
        }

        synchronized void evict() {
            evicted = true;
            rows.addAndGet(-size);
        }
    }

    Histories(BooleanSupplier hasUndecidedWork) {
        this.hasUndecidedWork = hasUndecidedWork;
    }

    /** Returns empty outside Spring's local transactions and global ones, unless a plain request has one. */
    Optional<History> current() {
        return BranchScope.current()
                .map(this::of)
                .or(() -> LocalTransactions.innermost().map(this::of))
                .or(this::ofRequest);
    }

    /** Returns those of the thread's current and suspended transactions, for which its writes are their own. */
    Set<History> enclosing() {
        Set<History> all = new HashSet<>(4);
        ThreadBinding.forEachScope(scope -> all.add(of(scope)));
        LocalTransactions.forEachPlain(local -> all.add(of(local)));
        attachedToRequest().ifPresent(all::add);
        return all;
    }

    private History of(LocalTransactions.LocalTransaction local) {
        return local.attachment(History.class, () -> ofRequest().orElseGet(History::new));
    }

    /** A request shares one among its transactions once it may read behind an undecided write. Until then, it runs as without the starter. */
    private Optional<History> ofRequest() {
        Optional<History> attached = attachedToRequest();
        if (attached.isPresent() && !attached.get().isCrowded()) {
            return attached;
        }
        return PlainRequest.current()
                .filter(request -> attached.isPresent() || hasUndecidedWork.getAsBoolean())
                .map(request -> request.attach(History.class, new History()));
    }

    static Optional<History> attachedToRequest() {
        return PlainRequest.current().flatMap(request -> request.attachment(History.class));
    }

    private History of(BranchScope scope) {
        Attached attached = scope.extension(Attached.class).orElse(null);
        return attached == null ? attach(scope) : attached.history();
    }

    /** Read-only scopes all have the same id. */
    private synchronized History attach(BranchScope scope) {
        Attached attached = scope.extension(Attached.class).orElse(null);
        if (attached == null) {
            attached = new Attached(
                    scope.isReadOnly()
                            ? new History()
                            : share(new Turn(
                                    scope.transaction(), scope.branches().turn())));
            scope.extend(attached);
        }
        return attached.history();
    }

    private History share(Turn turn) {
        Shared entry = Objects.requireNonNullElseGet(shared.remove(turn), Shared::new);
        while (!shared.isEmpty() && (shared.size() >= MAX_TRANSACTIONS || rows.get() > MAX_ROWS)) {
            shared.pollFirstEntry().getValue().evict();
        }
        shared.put(turn, entry);
        return entry.history;
    }
}

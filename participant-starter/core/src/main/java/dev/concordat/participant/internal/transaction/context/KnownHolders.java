package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.branch.Holders;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.PrepareMode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Tracks where one scope's transaction holds connections, as far as the scope knows. Thread-safe. */
public final class KnownHolders {

    private static final BranchId FIRST_CALL = new BranchId("1");

    private final BranchRegistry registry;
    private final PrepareMode prepareMode;

    /** The name of this instance, once for each connection that this scope has reserved. */
    private final List<String> reserved = new CopyOnWriteArrayList<>();

    private volatile Holders inherited;
    private volatile @Nullable HolderList inheritedList;

    KnownHolders(BranchRegistry registry, TransactionRules rules) {
        this.registry = registry;
        this.prepareMode = rules.prepareMode();
        this.inheritedList = rules.listsHolders() && registry.ownBranch().isEmpty() ? HolderList.EMPTY : null;
        // Unless the caller sends a count, each earlier branch of a conversation may hold a connection.
        this.inherited = prepareMode == PrepareMode.ON_REQUEST
                ? new Holders(registry.priorBranchCount(), List.of())
                : Holders.NONE;
    }

    /** Records what the caller holds, if it has sent that. */
    public void inherit(@Nullable Holders callers) {
        if (callers != null) {
            inherited = callers;
        }
    }

    /** Records the instances that the caller has listed, if any. */
    public void inheritList(@Nullable HolderList callers) {
        inheritedList = callers;
    }

    /** Records that this transaction suspends another, whose connections stay held until this one ends. */
    public void inheritFromSuspended(KnownHolders suspended) {
        inherited = new Holders(suspended.current().connections(), List.of());
    }

    /** Records a connection of this instance, which the branch list shows only after the first work on it has succeeded. */
    public void recordReserved(String instance) {
        reserved.add(instance);
    }

    public void recordReleased(String instance) {
        reserved.remove(instance);
    }

    public Holders current() {
        Holders callers = inherited;
        Set<String> participants = new LinkedHashSet<>(callers.participants());
        Set<String> unlisted = new LinkedHashSet<>(reserved);
        for (BranchRequest branch : registry.heldBranches()) {
            participants.add(branch.participant());
            unlisted.remove(branch.instance());
        }
        int unnamed = callers.connections() - callers.participants().size();
        return new Holders(participants.size() + unnamed + unlisted.size(), List.copyOf(participants));
    }

    /** Returns what to send with a call; null if the callee assumes it anyway. */
    public @Nullable Holders forCall(BranchId call) {
        Holders holders = current();
        boolean assumed =
                holders.connections() == 0 && (prepareMode != PrepareMode.ON_REQUEST || call.equals(FIRST_CALL));
        return assumed ? null : holders;
    }

    /**
     * Returns the instances that hold the transaction for this scope and for the work before it; null if some may be unknown.
     *
     * @param blocking whether the scope's only thread waits for the call that is about to be sent
     */
    public @Nullable HolderList list(boolean blocking) {
        // First, because a response that arrives during this method may name a holder.
        boolean alone = blocking && registry.calls().hasNoConcurrentCalls();
        HolderList callers = inheritedList;
        if (callers == null || registry.calls().mayHaveUnknownHolders()) {
            return null;
        }
        List<String> all = instances();
        return all.size() > HolderList.MAX_SIZE ? null : new HolderList(all, callers.serial() && alone);
    }

    /** Returns the instances that are known to hold the transaction, each as {@link HolderList#entry}. There may be more. */
    public List<String> instances() {
        HolderList callers = inheritedList;
        Set<String> all = new LinkedHashSet<>(callers == null ? List.of() : callers.holders());
        registry.heldBranches()
                .forEach(branch -> all.add(HolderList.entry(branch.participant(), String.valueOf(branch.instance()))));
        reserved.forEach(
                instance -> all.add(HolderList.entry(registry.participant().value(), instance)));
        return List.copyOf(all);
    }
}

package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptTotals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the held branches that one context knows of, and the instances that hold them. Many calls share a held branch,
 * and the work of a single call cannot be removed afterwards, so a report that would require this aborts the
 * transaction. Only the initiator knows all held branches, so callees report failed work to it. Not thread-safe.
 */
final class HeldBranches {

    private static final String NOTICE = "failed-work ";
    static final String ANY = "*";

    /**
     * With the id of the call, says that {@link #ANY} in its notice stands only for calls that got no connection. An older service
     * relays this word unread, and the id then no longer matches.
     */
    private static final String UNCONNECTED = "unconnected=";

    private record Holder(ParticipantName participant, String instance) {

        Entry entry(BranchId branch) {
            return Entry.held(branch, participant, instance);
        }

        BranchRequest request(BranchId branch) {
            return new BranchRequest(branch.value(), participant.value(), null, null, instance);
        }
    }

    private final Map<BranchId, Holder> held = new LinkedHashMap<>();
    private final Map<BranchId, Holder> leftOut = new LinkedHashMap<>();
    private final Map<BranchId, Holder> voted = new LinkedHashMap<>();
    private final Set<BranchId> heldLocally = new LinkedHashSet<>();

    /** Further branches of the commit that calls could reach: those of a saga's earlier turns, and the initiator's after its vote. */
    private final Set<BranchId> alsoListed = new LinkedHashSet<>();

    private final Receipts receipts = new Receipts();

    private String turnPrefix = "";
    private boolean anySeen;
    private boolean anyUnconnected;

    /** The ids of the branches that may contain work of a failed call. A lost call may have reached {@link #ANY}. */
    private final Set<String> withFailedWork = new LinkedHashSet<>();

    /** Continues a saga in a turn whose branch ids are below {@code prefix}. */
    void resume(BranchId prefix, Collection<BranchId> listedEarlier) {
        turnPrefix = prefix.value() + ".";
        alsoListed.addAll(listedEarlier);
        receipts.markOfEarlierTurn(listedEarlier);
    }

    Receipts receipts() {
        return receipts;
    }

    /** Returns the known totals of the branches that are still held open. */
    Map<BranchId, Long> totals() {
        return receipts.totals(held.keySet());
    }

    ReceiptTotals totalsForCommit() {
        return receipts.forCommit(held.keySet());
    }

    boolean contains(BranchId branch) {
        return held.containsKey(branch);
    }

    /** Records that work of this context is in a branch that this instance holds. */
    Optional<AbortCause> recordJoin(BranchId branch, ParticipantName self, String instance) {
        // If an earlier call reported the branch, that call's work precedes the work that can be undone here.
        if (!held.containsKey(branch)) {
            heldLocally.add(branch);
        }
        return recordSuccess(Entry.held(branch, self, instance));
    }

    /** Records a held branch that a successful call reported. */
    Optional<AbortCause> recordSuccess(Entry entry) {
        if (!entry.branch().value().startsWith(turnPrefix) && !alsoListed.contains(entry.branch())) {
            // An earlier turn has begun this branch and left it out.
            withFailedWork.add(entry.branch().value());
        }
        anySeen = true;
        Holder reported = holder(entry);
        Holder previous = held.putIfAbsent(entry.branch(), reported);
        if (leftOut.containsKey(entry.branch())) {
            return Optional.of(failedWorkCause(entry.branch()));
        }
        return previous == null || previous.equals(reported)
                ? Optional.empty()
                : Optional.of(new AbortCause(
                        AbortCode.HELD_TWICE,
                        "branch " + entry.branch() + " is held open by two instances: " + previous.entry(entry.branch())
                                + " and " + entry));
    }

    /** Records a held branch that a failed call reported. A branch that began with that call is left out. */
    Optional<AbortCause> recordFailure(Entry entry) {
        leftOut.put(entry.branch(), holder(entry));
        withFailedWork.add(entry.branch().value());
        return held.containsKey(entry.branch()) ? Optional.of(failedWorkCause(entry.branch())) : Optional.empty();
    }

    /** Records a call whose work is unknown. */
    void recordLostCall() {
        withFailedWork.add(ANY);
    }

    /** Records a call that got no connection. Only a hidden earlier attempt can have left work, which receipts reveal. */
    void recordUnconnectedCall() {
        anyUnconnected = true;
    }

    /** Records the entry if it is the {@link #notice} of this call's callee, and returns whether it is. */
    boolean recordNotice(BranchId call, Entry entry) {
        String cause = entry.cause();
        if (entry.vote() != Vote.READ_ONLY || cause == null || !cause.startsWith(NOTICE)) {
            return false;
        }
        List<String> ids =
                new ArrayList<>(List.of(cause.substring(NOTICE.length()).split(" ", -1)));
        if (ids.contains(UNCONNECTED + call.value())) {
            ids.remove(ANY);
            recordUnconnectedCall();
        }
        ids.removeIf(id -> id.startsWith(UNCONNECTED));
        recordFailedWork(ids);
        return true;
    }

    /** Returns the ids that a repeat of this context's call must report as failed work. */
    Set<String> reached(boolean ended, boolean ownWorkUndone) {
        Set<String> ids = new LinkedHashSet<>(ended && !anyUnconnected ? withFailedWork : Set.of(ANY));
        held.keySet().forEach(branch -> ids.add(branch.value()));
        if (ownWorkUndone) {
            heldLocally.forEach(branch -> ids.remove(branch.value()));
        }
        return ids;
    }

    void recordFailedWork(Collection<String> ids) {
        withFailedWork.addAll(ids);
    }

    /** Returns the cause of the entry that reports failed work to the caller, except work that this context can undo. */
    Optional<String> notice(@Nullable BranchId call) {
        Set<String> ids = new LinkedHashSet<>(withFailedWork);
        heldLocally.forEach(branch -> ids.remove(branch.value()));
        if (anyUnconnected && call != null && ids.add(ANY)) {
            ids.add(UNCONNECTED + call.value());
        }
        String text = NOTICE + String.join(" ", ids);
        return ids.isEmpty() ? Optional.empty() : Optional.of(text.length() > Entry.MAX_CAUSE ? NOTICE + ANY : text);
    }

    /** Whether failed work is known to be in a certain branch, which is therefore held. */
    boolean namesFailedBranch() {
        return withFailedWork.stream().anyMatch(id -> !id.equals(ANY));
    }

    /**
     * Returns why the branches cannot commit, if one of them may contain work of a failed or lost call.
     *
     * @param receiptsChecked whether the votes of the branches that are still held will be compared with their totals
     */
    Optional<AbortCause> findFailedWork(boolean receiptsChecked) {
        boolean provable = (receiptsChecked || held.isEmpty())
                && receipts.areKnown(held.keySet())
                && receipts.areKnown(alsoListed);
        if ((withFailedWork.contains(ANY) || (anyUnconnected && !provable))
                && !(held.isEmpty() && alsoListed.isEmpty())) {
            return Optional.of(new AbortCause(
                    AbortCode.LOST_CALL,
                    "a call, here or in a called service, ended without a usable response, and it may have written in a"
                            + " held local transaction, from which its work cannot be removed"));
        }
        return Stream.concat(held.keySet().stream(), alsoListed.stream())
                .filter(branch -> withFailedWork.contains(branch.value()))
                .findFirst()
                .map(this::failedWorkCause);
    }

    private static Holder holder(Entry entry) {
        return new Holder(entry.participant(), String.valueOf(entry.instance()));
    }

    private AbortCause failedWorkCause(BranchId branch) {
        Holder holder = held.get(branch);
        return new AbortCause(
                AbortCode.HELD_WITH_FAILED_WORK,
                "branch " + branch + (holder == null ? "" : " of " + holder.participant())
                        + " is held open for several calls, and the work of a failed call cannot be removed from it");
    }

    /** Records that the branch has voted and is no longer held open; {@code hasCalls} if incoming calls have work in it. */
    void recordVote(BranchId branch, boolean hasCalls) {
        Optional.ofNullable(held.remove(branch)).ifPresent(holder -> voted.put(branch, holder));
        if (hasCalls) {
            alsoListed.add(branch);
        }
    }

    /** Whether any work or call has reached a held branch, even one that has voted or is left out. */
    boolean wasAnySeen() {
        return anySeen || !leftOut.isEmpty();
    }

    /** Whether a branch may be held for a failed call. */
    boolean hasFailedWork() {
        return anyUnconnected || !withFailedWork.isEmpty();
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    int size() {
        return held.size();
    }

    /** Returns the entries for a successful response. */
    List<Entry> successEntries() {
        List<Entry> entries = new ArrayList<>();
        held.forEach((branch, holder) -> entries.add(holder.entry(branch)));
        return entries;
    }

    /** Returns the entries for an error response: this context's own work is undone, but that of its calls is not. */
    List<Entry> failureEntries() {
        Map<BranchId, Holder> all = new LinkedHashMap<>(held);
        all.putAll(leftOut);
        all.keySet().removeAll(heldLocally);
        List<Entry> entries = new ArrayList<>();
        all.forEach((branch, holder) -> entries.add(holder.entry(branch)));
        return entries;
    }

    /** Returns the held branches whose votes must be requested. */
    List<BranchRequest> requests() {
        List<BranchRequest> requests = new ArrayList<>();
        held.forEach((branch, holder) -> requests.add(holder.request(branch)));
        return requests;
    }

    /**
     * Adds the instance to a branch that the initiator has prepared, so that it receives the commit order. Only if the list
     * names other instances anyway, because coordinators that predate conversations reject the field.
     */
    BranchRequest withPreparer(BranchRequest listed) {
        Holder holder = voted.get(new BranchId(listed.branch()));
        return holder == null || held.isEmpty() || !Vote.PREPARED.wireName().equals(listed.vote())
                ? listed
                : new BranchRequest(listed.branch(), listed.participant(), listed.vote(), null, holder.instance());
    }

    /** Returns the held branches that must be aborted, regardless of the transaction's outcome. */
    List<BranchRequest> leftOut() {
        List<BranchRequest> requests = new ArrayList<>();
        leftOut.forEach((branch, holder) -> {
            if (!held.containsKey(branch)) {
                requests.add(holder.request(branch));
            }
        });
        return requests;
    }
}

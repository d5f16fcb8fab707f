package dev.concordat.participant.internal.branch;

import dev.concordat.participant.internal.branch.RegisteredBranch.Answered;
import dev.concordat.participant.internal.branch.RegisteredBranch.Joined;
import dev.concordat.participant.internal.branch.RegisteredBranch.LeftOut;
import dev.concordat.participant.internal.branch.RegisteredBranch.Lost;
import dev.concordat.participant.internal.branch.RegisteredBranch.Missing;
import dev.concordat.participant.internal.branch.RegisteredBranch.Open;
import dev.concordat.participant.internal.branch.RegisteredBranch.RolledBack;
import dev.concordat.participant.internal.branch.RegisteredBranch.Voted;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The branches that one context has given out, and what became of them: the carried list in the making. Thread-safe.
 * Once {@linkplain #seal() sealed} it takes nothing in any more, so that nothing can join behind the decision.
 */
public final class BranchRegistry {

    private static final String LEFT_OUT_SUFFIX = ".x";

    private final @Nullable BranchId own;
    private final BranchNames names;
    private final ParticipantName self;
    private final boolean toleratesLostCalls;
    private final Map<BranchId, RegisteredBranch> branches = new LinkedHashMap<>();
    private final Set<BranchId> locals = new LinkedHashSet<>();
    private final HeldBranches held = new HeldBranches();

    /** What was rolled back and nobody has made good for, whether it came to a branch or not. */
    private final Set<LocalWork> missed = new LinkedHashSet<>();

    private @Nullable AbortCause abortCause;
    private @Nullable AbortCause fatalCause;
    private @Nullable String note;
    private Runnable opening = () -> {};
    private int standing;
    private boolean leftOutBelow;
    private boolean sealed;

    private BranchRegistry(@Nullable BranchId own, ParticipantName self, boolean toleratesLostCalls) {
        this.own = own;
        this.names = new BranchNames(own);
        this.self = self;
        this.toleratesLostCalls = toleratesLostCalls;
    }

    /** The book of an initiator. */
    public static BranchRegistry ofInitiator(ParticipantName self, boolean toleratesLostCalls) {
        return new BranchRegistry(null, self, toleratesLostCalls);
    }

    /** The book of a call that works in branch {@code own}. */
    public static BranchRegistry ofCall(BranchId own, ParticipantName self) {
        return new BranchRegistry(own, self, false);
    }

    /** The branch that this context works in; empty for an initiator. */
    public Optional<BranchId> own() {
        return Optional.ofNullable(own);
    }

    /** How many branches the transaction has already, as far as names tell: those that came to nothing count too. */
    public synchronized int before() {
        return branches.size() + names.before();
    }

    /** Has {@code opening} run whenever a branch or a call begins, by whoever begins it. */
    public synchronized void whenOpening(Runnable action) {
        opening = action;
    }

    /** How often something has joined so far that a commit would keep, or was refused: it grows only. */
    public synchronized int standing() {
        return standing;
    }

    /** A local transaction was not let in with a statement: it is missed if it is rolled back, as if it had been. */
    public synchronized void refused() {
        standing++;
    }

    /** A name for a local transaction: the context's own branch first, then its children. */
    public synchronized BranchId openLocal() {
        BranchId branch = open(() -> own != null && !branches.containsKey(own) ? own : names.next());
        locals.add(branch);
        return branch;
    }

    /**
     * A name for a local transaction in one of several databases, which the name ends with: a request that comes twice and
     * is routed differently is two branches, of which the caller lists the one that it heard of.
     */
    public synchronized BranchId openLocalIn(String database) {
        BranchId branch = open(() -> own != null && !branches.containsKey(BranchNames.in(own, database))
                ? BranchNames.in(own, database)
                : BranchNames.in(names.next(), database));
        locals.add(branch);
        return branch;
    }

    /**
     * By which the caller may have aborted this branch before it was there, as it could not know in which database it would be.
     * Empty if this context alone has named it.
     */
    public Optional<BranchId> givenOut(BranchId branch, String database) {
        return own().filter(name -> branch.value().equals(name.value() + "." + database));
    }

    /** A name for a call to another participant. */
    public synchronized BranchId openCall() {
        return open(names::next);
    }

    /** Chooses a branch id; throws {@link IllegalArgumentException} if it would be too long. */
    private interface Naming {
        BranchId next();
    }

    private BranchId open(Naming naming) {
        if (sealed) {
            throw new IllegalStateException(
                    "the transaction has already ended in this service, so no more work can join it");
        }
        // Whether a branch counts is known only when it has voted, so a transaction at the limit may still open one.
        if (list().exceedsBranchLimit()) {
            throw exceeded(ExceededLimit.branches());
        }
        if (branches.size() >= ExceededLimit.MAX_OPERATIONS) {
            throw exceeded(ExceededLimit.operations());
        }
        BranchId branch;
        try {
            branch = naming.next();
        } catch (IllegalArgumentException tooLong) {
            throw own == null ? tooLong : exceeded(ExceededLimit.depth(own));
        }
        branches.put(branch, new Open());
        opening.run();
        return branch;
    }

    private IllegalStateException exceeded(AbortCause limit) {
        setFatal(limit);
        return new IllegalStateException(limit.detail());
    }

    /** A local transaction voted, and nothing more is known of it. */
    public synchronized void voted(BranchId branch, Vote vote) {
        voted(branch, vote, LocalWork.UNKNOWN, "it could not be prepared");
    }

    /**
     * A local transaction voted.
     *
     * @param cause why it is refused, where it is
     */
    public synchronized void voted(BranchId branch, Vote vote, LocalWork work, String cause) {
        if (vote == Vote.REFUSED) {
            close(branch, new Missing(work, "vote-refused", cause, true));
        } else {
            close(branch, new Voted(self, vote));
            stands(vote);
            makesGoodFor(work);
        }
    }

    /** A local transaction that has only read was given up. Nobody misses it, and it may outlive the global one. */
    public synchronized void leftAfterReading(BranchId branch) {
        if (!sealed) {
            voted(branch, Vote.READ_ONLY);
        }
    }

    private void stands(@Nullable Vote vote) {
        if (vote != Vote.READ_ONLY) {
            standing++;
        }
    }

    private void makesGoodFor(LocalWork work) {
        missed.removeIf(earlier -> earlier.isRepeatedBy(work));
        branches.replaceAll((name, state) ->
                state instanceof Missing missing && missing.work().isRepeatedBy(work)
                        ? noLongerMissed(missing)
                        : state);
    }

    /**
     * A local transaction ended, and its work stands in one that this instance holds open.
     *
     * @param holding name of the one that is held open: {@code branch} itself, or that of an earlier call
     */
    public synchronized void joined(BranchId branch, BranchId holding, String instance, LocalWork work) {
        close(branch, new Joined());
        stands(null);
        makesGoodFor(work);
        held.joined(holding, self, instance).ifPresent(this::setRollbackOnly);
    }

    /**
     * What this process held open for this context has voted.
     *
     * @param cause why it is refused, where it is
     */
    public synchronized void heldVoted(BranchId branch, Vote vote, @Nullable String cause) {
        held.voted(branch);
        branches.put(branch, new Voted(self, vote));
        if (vote == Vote.REFUSED) {
            setRollbackOnly("vote-refused", "branch " + branch + " of " + self + " refused: " + cause);
        }
    }

    /** A local transaction was rolled back, and nothing more is known of it. */
    public synchronized void rolledBack(BranchId branch) {
        rolledBack(branch, LocalWork.UNKNOWN);
    }

    /** A local transaction was rolled back by the application: a success of the whole would be without its work. */
    public synchronized void rolledBack(BranchId branch, LocalWork work) {
        if (!sealed) {
            close(branch, work.mayBeMissed() ? new RolledBack() : Missing.rolledBack(work));
        }
    }

    /** As {@link #rolledBack(BranchId, LocalWork)}, of one that may have ended before it was a branch. */
    public synchronized void rolledBack(LocalWork work) {
        if (!sealed && !work.mayBeMissed()) {
            missed.add(work);
        }
    }

    /** Whether something was rolled back that later work may make good for. */
    public synchronized boolean misses() {
        return !missed.isEmpty();
    }

    /** A local transaction was committed that may have come to no branch. */
    public synchronized void succeeded(LocalWork work) {
        if (!sealed) {
            makesGoodFor(work);
        }
    }

    private RegisteredBranch noLongerMissed(Missing missing) {
        return missing.mayBePrepared() ? new LeftOut(self) : new RolledBack();
    }

    /**
     * A call answered, not with an error, with these branches.
     *
     * @throws IllegalArgumentException if one of them is neither the call's branch nor below it
     */
    public synchronized void answered(BranchId call, BranchesHeader header) {
        checkBelow(call, header);
        close(call, new Answered());
        for (Entry entry : header.branches()) {
            if (entry.isLeftOut()) {
                leftOutBelow = true;
                continue;
            }
            Vote vote = entry.vote();
            stands(vote);
            if (vote == null) {
                held.heard(entry).ifPresent(this::setRollbackOnly);
                continue;
            }
            branches.put(entry.branch(), new Voted(entry.participant(), vote));
            if (entry.vote() == Vote.REFUSED) {
                setRollbackOnly(
                        "vote-refused",
                        "branch " + entry.branch() + " of " + entry.participant() + " refused"
                                + (entry.cause() == null ? "" : ": " + entry.cause()));
            }
        }
    }

    /**
     * A call answered with an error: it leaves nothing. Its branches are in no list of a commit, whatever they voted.
     *
     * @throws IllegalArgumentException if one of them is neither the call's branch nor below it
     */
    public synchronized void failed(BranchId call, BranchesHeader header) {
        checkBelow(call, header);
        close(call, new Answered());
        for (Entry entry : header.branches()) {
            leftOutBelow |= entry.isLeftOut();
            if (entry.vote() == null) {
                held.failed(entry).ifPresent(this::setRollbackOnly);
            } else if (entry.vote() != Vote.READ_ONLY) {
                branches.put(entry.branch(), new LeftOut(entry.participant()));
            }
        }
    }

    private static void checkBelow(BranchId call, BranchesHeader header) {
        for (Entry entry : header.branches()) {
            String name = entry.branch().value();
            // One that is held open keeps the name of the call that began it, which may be an earlier one.
            boolean isBelow = name.equals(call.value()) || name.startsWith(call.value() + ".");
            if (entry.vote() != null && !isBelow) {
                throw new IllegalArgumentException("branch " + name + " is not part of the call " + call);
            }
        }
    }

    /** A call ended without a usable answer. */
    public synchronized void lost(BranchId call, @Nullable ParticipantName participant, String detail) {
        if (sealed) {
            return;
        }
        close(call, new Lost(participant));
        if (!toleratesLostCalls) {
            setRollbackOnly("lost-call", detail);
        }
    }

    private void close(BranchId branch, RegisteredBranch state) {
        if (sealed) {
            throw new IllegalStateException("branch " + branch + " ended after the transaction did");
        }
        RegisteredBranch before = branches.put(branch, state);
        if (!(before instanceof Open)) {
            throw new IllegalStateException("branch " + branch + " ends a second time: " + before + ", " + state);
        }
    }

    /** From now on the transaction can only abort; the first reason stays. */
    public synchronized void setRollbackOnly(String reason, String detail) {
        setRollbackOnly(new AbortCause(reason, detail));
    }

    private void setRollbackOnly(AbortCause why) {
        if (abortCause == null) {
            abortCause = why;
        }
    }

    /**
     * Marks the whole global transaction rollback-only. Unlike after {@link #setRollbackOnly(String, String)}, a caller
     * cannot treat this call as failed and commit without it. The first cause is kept.
     */
    public synchronized void setFatal(AbortCause cause) {
        setRollbackOnly(cause);
        if (fatalCause == null) {
            fatalCause = cause;
        }
    }

    /** Returns the cause that the response must pass to the caller, if {@link #setFatal} was called. */
    public synchronized Optional<AbortCause> fatalCause() {
        return Optional.ofNullable(fatalCause);
    }

    /** What went wrong meanwhile, for people; said of work that is missing in the end. */
    public synchronized void note(String problem) {
        note = problem;
    }

    /** Why the transaction can only abort, if so. */
    public synchronized Optional<AbortCause> rollbackOnly() {
        return Optional.ofNullable(abortCause);
    }

    /** Whether nothing can join any more. */
    public synchronized boolean isSealed() {
        return sealed;
    }

    /** Whether this branch was given to a call that has not ended. */
    public synchronized boolean isOpenCall(BranchId branch) {
        return branches.get(branch) instanceof Open && !locals.contains(branch);
    }

    /** Whether nothing has joined so far. */
    public synchronized boolean isEmpty() {
        return branches.isEmpty();
    }

    /**
     * Nothing can join any more. What is still open can no longer vote, and makes the transaction abort; so does a local
     * transaction whose work is missing, as nobody has made good for it.
     */
    public synchronized void seal() {
        if (list().exceedsBranchLimit()) {
            setRollbackOnly(ExceededLimit.branches());
        }
        if (!held.isEmpty() && branches.values().stream().anyMatch(Lost.class::isInstance)) {
            setRollbackOnly(
                    "lost-call",
                    "a call ended without a usable response, and it may have written in a"
                            + " held local transaction, from which its work cannot be removed");
        }
        branches.forEach((branch, state) -> {
            if (state instanceof Open) {
                setRollbackOnly("still-open", "branch " + branch + " had not ended when the transaction did");
            } else if (state instanceof Missing missing) {
                setRollbackOnly(missing.reason(), "branch " + branch + " of " + self + ": " + missing.describe(note));
            }
        });
        missed.stream()
                .map(Missing::rolledBack)
                .forEach(missing -> setRollbackOnly(missing.reason(), self + ": " + missing.describe(note)));
        sealed = true;
    }

    /** What a participant reports to its caller under an answer that is no error; seals the book. */
    public synchronized BranchesHeader report() {
        seal();
        List<Entry> entries = list().entries();
        if (abortCause != null && own != null) {
            BranchId mine = own;
            entries.removeIf(entry -> entry.branch().equals(mine));
            // Once only: a header has a bound.
            String cause = branches.get(mine) instanceof Missing missing ? missing.describe(note) : abortCause.detail();
            entries.add(0, Entry.refused(mine, self, cause));
        } else if (list().hasUnlisted() && entries.stream().allMatch(entry -> entry.vote() == Vote.READ_ONLY)) {
            noteLeftOut(entries);
        }
        return new BranchesHeader(entries);
    }

    /** The branches of this context's own that are prepared. */
    public synchronized List<BranchId> prepared() {
        return locals.stream()
                .filter(branch -> branches.get(branch) instanceof Voted voted && voted.vote() == Vote.PREPARED)
                .toList();
    }

    /**
     * What a participant reports to its caller under an error: no vote that could be committed. Whatever may still be
     * prepared is named as refused, so that an abort can tell it. Seals the book.
     *
     * @param gone of the context's own branches those that are rolled back for good
     */
    public synchronized BranchesHeader reportFailure(Collection<BranchId> gone) {
        seal();
        List<Entry> entries = list().leftBehind(gone);
        if (entries.isEmpty() && list().hasUnnamed()) {
            noteLeftOut(entries);
        }
        return new BranchesHeader(entries);
    }

    /** Without the notice, an initiator that knows no branch would request no decision, and the locks would wait for the timeout. */
    private void noteLeftOut(List<Entry> entries) {
        // A callee names its branches with numbers and with tags, which are longer.
        if (own != null && own.value().length() + LEFT_OUT_SUFFIX.length() <= BranchId.MAX_LENGTH) {
            entries.add(Entry.leftOut(new BranchId(own.value() + LEFT_OUT_SUFFIX), self));
        }
    }

    /** How the initiator ends the transaction; seals the book. */
    public synchronized Conclusion conclusion() {
        seal();
        return list().conclusion(abortCause);
    }

    /** Every branch that may have been prepared, as far as its participant is known; those of failed calls last. */
    public synchronized List<BranchRequest> toAbort() {
        return list().toAbort();
    }

    private BranchList list() {
        return new BranchList(self, branches, held, leftOutBelow);
    }
}

package dev.concordat.participant.internal.branch;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Admission control for the prepared-transaction slots of one database server. The slots are few, and shared by
 * services that do not know of each other. A branch claims a slot before its work begins and keeps it until it has no
 * prepared transaction. The usage of other services is estimated from scans of the server, and from a PREPARE that
 * found no slot, which overrides any scan.
 *
 * <p>A transaction's later branches have priority over first branches, because a transaction that holds one slot while
 * it waits for another blocks that slot for all others. Pure apart from its own fields; not thread-safe.
 */
public final class SlotClaims {

    /**
     * As a right shift: the fraction of slots withheld from first branches. The same fraction of that is withheld from
     * second branches.
     */
    private static final int BITS_KEPT_BACK = 2;

    private static final int UNKNOWN = -1;

    /** A branch that waits this many times longer than recently committed ones is assumed to have lost its caller. */
    private static final int TOO_LONG = 4;

    /** The factor for the waits of branches rolled back since the last commit, in case commits have become slow. */
    private static final int LONGER = 2;

    private final int reserve;
    private final Duration patience;
    private final Set<String> preparing = new LinkedHashSet<>();
    private final Map<String, Since> prepared = new LinkedHashMap<>();
    private final Set<String> endedMeanwhile = new LinkedHashSet<>();
    private int working;
    private int slots = UNKNOWN;

    /** Estimated number of slots that others hold: their recent maximum. */
    private int others;

    /** Number of slots that others held at the last scan, regular or extra. */
    private int othersNow;

    private int sharers = 1;
    private boolean full;
    private boolean looking;
    private long looks;
    private boolean wanting;
    private boolean wantedBefore;
    private long pace;
    private long inVain;
    private int endings;
    private int endingsOfOwn;

    /** When a branch was prepared: the number of the preceding scan, and the reading of the caller's clock. */
    private record Since(long look, long nanos) {}

    /**
     * Creates the claims for one server.
     *
     * @param reserve number of slots that are never claimed
     * @param patience minimum time that a prepared branch may wait for its decision while slots are scarce
     */
    public SlotClaims(int reserve, Duration patience) {
        this.reserve = reserve;
        this.patience = patience;
    }

    /**
     * Whether a branch may claim a slot now. Before the first scan the number of slots is unknown and sets no limit.
     *
     * @param before known number of branches that its transaction already has
     */
    public boolean mayBegin(int before) {
        boolean may = isRoom(before);
        wanting |= !may;
        return may;
    }

    /** Whether a new transaction would get a slot. Has no side effects, for monitoring. */
    public boolean admits() {
        return isRoom(0);
    }

    private boolean isRoom(int before) {
        return !full && (slots == UNKNOWN || held() < share(before));
    }

    /**
     * Returns this instance's share: the slots that others leave free, or an equal part if that is more. The service
     * that came first then sees those slots in use and backs off.
     */
    private int share(int before) {
        int keptBack = slots >> Math.min(Integer.SIZE - 1, BITS_KEPT_BACK * (before + 1));
        int room = slots - reserve - keptBack;
        int claimed = before > 0 ? room / sharers : Math.min(room / sharers, freeForFirstBranches(keptBack));
        // At least one, however many services share the server: a service without a slot would never notice that slots
        // become free.
        return room <= 0 ? 0 : Math.max(room - others, Math.max(1, claimed));
    }

    /**
     * Branches left by lost callers do not back off. Of the remaining slots, first branches therefore leave half of the
     * withheld amount to later branches.
     */
    private int freeForFirstBranches(int keptBack) {
        int free = slots - reserve - othersNow;
        return free - Math.min(keptBack, free) / 2;
    }

    private int held() {
        return working + prepared.size();
    }

    /** Records that a branch has claimed a slot. */
    public void begins() {
        working++;
    }

    /** Records that a branch has ended without a prepared transaction. */
    public void endsUnprepared() {
        working--;
    }

    /** Records that a PREPARE with this gid is in flight. */
    public void prepares(String gid) {
        preparing.add(gid);
    }

    /**
     * Records that PREPARE succeeded. The branch may already be finished if the decision overtook the response.
     *
     * @param nanos reading of the monotonic clock that is also passed to {@link #ended}
     */
    public void isPrepared(String gid, long nanos) {
        working--;
        if (preparing.remove(gid)) {
            prepared.put(gid, new Since(looks, nanos));
        }
    }

    /**
     * Records that PREPARE found no slot, so others hold all slots that this instance does not. A call of {@link
     * #endsUnprepared} follows.
     */
    public void foundNone(String gid) {
        preparing.remove(gid);
        full = true;
        wanting = true;
        othersNow = slots - prepared.size();
        others = Math.max(others, othersNow);
    }

    /** Records that PREPARE failed for another reason. A call of {@link #endsUnprepared} follows. */
    public void isNotPrepared(String gid) {
        preparing.remove(gid);
    }

    /** Records the commit or rollback of a transaction that any instance of this service prepared. */
    public void ended(String gid, boolean committed, long nanos) {
        Since since = prepared.remove(gid);
        boolean wasPreparing = preparing.remove(gid);
        endings++;
        if (since == null && !wasPreparing) {
            others = Math.max(0, others - 1);
            othersNow = Math.max(0, othersNow - 1);
        } else {
            endingsOfOwn++;
        }
        if (since != null && committed) {
            pace = Math.max(pace, nanos - since.nanos());
            inVain = 0;
        } else if (since != null) {
            inVain = Math.max(inVain, nanos - since.nanos());
        }
        if (looking) {
            endedMeanwhile.add(gid);
        }
        full = false;
    }

    /** Records the start of a scan of prepared transactions; false if one is already running, which is sufficient. */
    public boolean lookBegins() {
        if (looking) {
            return false;
        }
        looking = true;
        looks++;
        return true;
    }

    /** Records that the scan failed. */
    public void lookFailed() {
        looking = false;
        endedMeanwhile.clear();
    }

    /**
     * Records the result of a regular scan, which runs periodically and covers all databases of the server.
     *
     * @param most total number of slots
     * @param gids names of all prepared transactions, of any owner
     */
    public void looked(int most, Collection<String> gids) {
        int foreign = learn(most, gids);
        // A scan is only a snapshot: others are likely to use again the slots that they used a moment ago.
        others = Math.max(foreign, (others + foreign) / 2);
        // Decays with a half-life of 22 scans.
        pace -= pace / 32;
        endings /= 2;
        endingsOfOwn /= 2;
        wantedBefore = wanting;
        wanting = false;
    }

    /**
     * Records the result of an extra scan, which runs while branches wait for a slot. Only a scan reveals the branches
     * that another instance of this service has finished; with two instances, that is half of them. Does not decay the
     * estimates.
     */
    public void glanced(int most, Collection<String> gids) {
        others = Math.max(others, learn(most, gids));
    }

    /**
     * Estimates the number of instances of this service, which the gids do not reveal. The instances receive orders in
     * turn, regardless of which one prepared the branch. Returns 1 if no branch has been finished yet.
     */
    private int instances() {
        return endingsOfOwn == 0 ? 1 : Math.round((float) endings / endingsOfOwn);
    }

    /** Applies the result of a scan and returns the number of slots that others hold. */
    private int learn(int most, Collection<String> gids) {
        Set<String> seen = new LinkedHashSet<>(gids);
        // Drop branches that another instance or an operator finished. Those prepared since the scan began may be
        // missing from its result.
        prepared.entrySet().removeIf(one -> one.getValue().look() < looks && !seen.contains(one.getKey()));
        Set<String> owners = new LinkedHashSet<>();
        int foreign = 0;
        for (String gid : seen) {
            if (!prepared.containsKey(gid) && !preparing.contains(gid) && !endedMeanwhile.contains(gid)) {
                foreign++;
                owners.add(Gid.participantOf(gid));
            }
        }
        slots = most;
        othersNow = foreign;
        sharers = owners.size() + Math.max(1, instances() - 1);
        seen.removeAll(endedMeanwhile);
        full = seen.size() >= most;
        lookFailed();
        return foreign;
    }

    /** Whether no slot is known to be held or wanted, so that the next scan is unlikely to find a change. */
    public boolean isQuiet() {
        return slots != UNKNOWN && held() + preparing.size() + others == 0 && !isShort();
    }

    /** Whether a branch had to wait or was refused since the second-to-last scan. */
    public boolean isShort() {
        return full || wanting || wantedBefore;
    }

    /**
     * Returns how long a branch prepared by this instance waits for its decision before it counts as expired. While
     * slots are scarce, this is less than {@code usually} but much longer than recent commits took, so that a caller
     * that is merely slow keeps its transaction. Each wait that ends in a rollback lengthens the timeout, until the
     * next commit.
     */
    public Duration timeout(Duration usually) {
        if (!isShort()) {
            return usually;
        }
        Duration slow = Duration.ofNanos(Math.max(LONGER * inVain, TOO_LONG * pace));
        Duration shorter = slow.compareTo(patience) > 0 ? slow : patience;
        return shorter.compareTo(usually) < 0 ? shorter : usually;
    }
}

package dev.concordat.participant.internal.branch;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Which branches may begin on a database server, whose slots for prepared transactions are few, and shared by services that
 * know nothing of each other. A branch claims a slot before its work begins, and has it until nothing of it is prepared. What
 * others hold is learnt from looks at the server, and from a PREPARE that found no slot: it knows better than any look.
 *
 * <p>Later branches of a transaction go before first ones: a transaction that has a slot already, and waits for another, keeps
 * the first one from everybody. Pure but for its own fields; not thread-safe.
 */
public final class SlotClaims {

    /** Of the slots, this part is kept back from first branches, and the same part of that part from second ones. */
    private static final int BITS_KEPT_BACK = 2;

    private static final int UNKNOWN = -1;

    /** A branch that waits so many times longer than those that were committed lately has lost its caller. */
    private static final int TOO_LONG = 4;

    /** So many times longer than those that were rolled back since the last commit: it may be commits that have become slow. */
    private static final int LONGER = 2;

    private final int reserve;
    private final Duration patience;
    private final Set<String> preparing = new LinkedHashSet<>();
    private final Map<String, Since> prepared = new LinkedHashMap<>();
    private final Set<String> endedMeanwhile = new LinkedHashSet<>();
    private int working;
    private int slots = UNKNOWN;

    /** What others are likely to hold: the most that they had lately. */
    private int others;

    /** What they held at the last look of any kind. */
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

    /** When it was prepared: after which look, and by the caller's clock. */
    private record Since(long look, long nanos) {}

    /**
     * For one server.
     *
     * @param reserve slots that are left alone
     * @param patience how long, at least, a prepared branch may wait for its decision while slots are short
     */
    public SlotClaims(int reserve, Duration patience) {
        this.reserve = reserve;
        this.patience = patience;
    }

    /**
     * Whether a branch may claim a slot now. Before the first look there is nothing to judge by.
     *
     * @param before how many branches its transaction has already, as far as is known
     */
    public boolean mayBegin(int before) {
        boolean may = isRoom(before);
        wanting |= !may;
        return may;
    }

    /** Whether a new transaction would find a slot, for people who look on. */
    public boolean admits() {
        return isRoom(0);
    }

    private boolean isRoom(int before) {
        return !full && (slots == UNKNOWN || held() < share(before));
    }

    /** What others leave, or an equal part: who came first sees that it is taken, and gives way. */
    private int share(int before) {
        int keptBack = slots >> Math.min(Integer.SIZE - 1, BITS_KEPT_BACK * (before + 1));
        int room = slots - reserve - keptBack;
        int claimed = before > 0 ? room / sharers : Math.min(room / sharers, freeForFirstBranches(keptBack));
        // One at least, however many there are: who has none would never learn that some come free.
        return room <= 0 ? 0 : Math.max(room - others, Math.max(1, claimed));
    }

    /** What lost callers have left does not give way: beside it, first branches leave half of what is kept back to their later ones. */
    private int freeForFirstBranches(int keptBack) {
        int free = slots - reserve - othersNow;
        return free - Math.min(keptBack, free) / 2;
    }

    private int held() {
        return working + prepared.size();
    }

    /** A branch has claimed a slot. */
    public void begins() {
        working++;
    }

    /** It has ended, and nothing is prepared. */
    public void endsUnprepared() {
        working--;
    }

    /** PREPARE is on its way, under this name. */
    public void prepares(String gid) {
        preparing.add(gid);
    }

    /**
     * It is prepared; or was, if the decision was quicker than the answer.
     *
     * @param nanos of a monotonic clock, the same as at its {@linkplain #ended end}
     */
    public void isPrepared(String gid, long nanos) {
        working--;
        if (preparing.remove(gid)) {
            prepared.put(gid, new Since(looks, nanos));
        }
    }

    /** PREPARE found no slot: all that are not ours are somebody else's. {@link #endsUnprepared} follows. */
    public void foundNone(String gid) {
        preparing.remove(gid);
        full = true;
        wanting = true;
        othersNow = slots - prepared.size();
        others = Math.max(others, othersNow);
    }

    /** PREPARE failed for another reason. {@link #endsUnprepared} follows. */
    public void isNotPrepared(String gid) {
        preparing.remove(gid);
    }

    /** This service has committed or rolled back what was prepared, by whichever instance of it. */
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

    /** What is prepared is about to be read; false if that is being done already, and one look is enough. */
    public boolean lookBegins() {
        if (looking) {
            return false;
        }
        looking = true;
        looks++;
        return true;
    }

    /** It could not be read. */
    public void lookFailed() {
        looking = false;
        endedMeanwhile.clear();
    }

    /**
     * What was read, of all databases of the server: once in a while, whatever happens.
     *
     * @param most slots that there are
     * @param gids names of all that is prepared, whoever's it is
     */
    public void looked(int most, Collection<String> gids) {
        int foreign = learn(most, gids);
        // A look is one moment: what others took a moment ago they are likely to take again.
        others = Math.max(foreign, (others + foreign) / 2);
        // Half of it is forgotten in 22 looks.
        pace -= pace / 32;
        endings /= 2;
        endingsOfOwn /= 2;
        wantedBefore = wanting;
        wanting = false;
    }

    /**
     * What was read in between, as branches wait: what another instance of this service has ended is not known otherwise, and
     * with two of them that is every other one. Forgets nothing of what is only likely.
     */
    public void glanced(int most, Collection<String> gids) {
        others = Math.max(others, learn(most, gids));
    }

    /**
     * How many instances this service has, which its names do not tell: each is told of decisions in its turn, whichever has
     * prepared the branch. One where nothing was ended yet.
     */
    private int instances() {
        return endingsOfOwn == 0 ? 1 : Math.round((float) endings / endingsOfOwn);
    }

    /** The result is how many are others'. */
    private int learn(int most, Collection<String> gids) {
        Set<String> seen = new LinkedHashSet<>(gids);
        // Finished by another instance, or by hand. What was prepared since the look began may be missing in it.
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

    /** Whether nobody holds or wants anything, as far as is known: the next look would hardly tell more than the last one. */
    public boolean isQuiet() {
        return slots != UNKNOWN && held() + preparing.size() + others == 0 && !isShort();
    }

    /** Whether a branch had to wait, or was refused, since the look before the last one. */
    public boolean isShort() {
        return full || wanting || wantedBefore;
    }

    /**
     * How long a branch that was prepared here waits for its decision before it counts as expired. While slots are short that is less than
     * {@code usually}, but much longer than commits have taken lately: whoever is only slow is not to lose its transaction. Each
     * time in vain makes it longer, until the next commit.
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

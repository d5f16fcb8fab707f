package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates two services on one server, with far more callers than slots. Each transaction needs a branch at both
 * services. The simulation is seeded, and its clock ticks in milliseconds.
 */
@Tag("slow")
class SlotContentionTest {

    private static final int SLOTS = 24;
    private static final int CALLERS = 64;
    private static final int SECOND = 1_000;
    private static final int TIMEOUT = 500;
    private static final int SCAN_INTERVAL = 20;
    private static final Duration TYPICAL_DURATION = Duration.ofSeconds(30);

    private final List<SlotClaims> services = List.of(service(), service());
    private final Set<String> server = new LinkedHashSet<>();
    private final int[] commits = new int[2];
    private final Map<String, Integer> left = new LinkedHashMap<>();
    private int foundNone;

    /** Whether the two are instances of one service, either of which may receive a decision. */
    private boolean inTurn;

    private static SlotClaims service() {
        return new SlotClaims(2, Duration.ofSeconds(5));
    }

    /** A caller that runs a branch at one service, then a branch at the other, then the decision. */
    private final class Caller {
        private final Random random;
        private final int number;
        private final double vanishing;
        private final int home;
        private int done;
        private int since;
        private int readyAt = -1;
        private final List<String> held = new ArrayList<>();

        /**
         * The fraction {@code vanishing} of the caller's transactions stops after the first branch and is never
         * decided.
         */
        Caller(int number, int home, Random random, double vanishing) {
            this.vanishing = vanishing;
            this.number = number;
            this.random = random;
            this.home = home;
        }

        private SlotClaims at(int branch) {
            return services.get((home + branch) % 2);
        }

        void tick(int now) {
            if (done == 2) {
                if (now >= readyAt) {
                    commits[home]++;
                    end(now);
                }
            } else if (readyAt < 0) {
                if (at(done).mayBegin(done)) {
                    at(done).claim();
                    readyAt = now + 1 + random.nextInt(10);
                } else if (now - since > TIMEOUT) {
                    end(now);
                }
            } else if (now >= readyAt) {
                prepare(now);
            }
        }

        private void prepare(int now) {
            String gid = "concordat:c:" + number + "-" + now + ":" + done + ":s" + (home + done) % 2 + ":30000";
            at(done).markPreparing(gid);
            if (server.size() == SLOTS) {
                foundNone++;
                at(done).onSlotsExhausted(gid);
                at(done).releaseUnprepared();
                end(now);
                return;
            }
            server.add(gid);
            at(done).markPrepared(gid, nanos(now));
            if (done == 0 && random.nextDouble() < vanishing) {
                left.put(gid, now);
                end(now);
                return;
            }
            held.add(gid);
            done++;
            since = now;
            readyAt = done == 2 ? now + 1 + random.nextInt(10) : -1;
        }

        private void end(int now) {
            for (int branch = 0; branch < held.size(); branch++) {
                server.remove(held.get(branch));
                SlotClaims reported = inTurn ? services.get(random.nextInt(2)) : at(branch);
                reported.onCompleted(held.get(branch), true, nanos(now));
            }
            held.clear();
            done = 0;
            since = now;
            readyAt = -1;
        }
    }

    private static long nanos(int now) {
        return Duration.ofMillis(now + 1).toNanos();
    }

    private List<Caller> callers(long seed, double vanishing) {
        Random random = new Random(seed);
        List<Caller> callers = new ArrayList<>();
        for (int number = 0; number < CALLERS; number++) {
            callers.add(new Caller(number, number % 2, random, vanishing));
        }
        return callers;
    }

    private void scan(int now) {
        if (now % SECOND == 0) {
            runRecovery(now);
        } else if (now % SCAN_INTERVAL == 0) {
            services.forEach(service -> {
                service.tryBeginScan();
                service.onExtraScan(SLOTS, server);
            });
        }
    }

    /**
     * Runs each service's once-per-second work: checks the slots, and aborts branches that waited too long for a
     * decision.
     */
    private void runRecovery(int now) {
        services.forEach(service -> {
            service.tryBeginScan();
            service.onScan(SLOTS, server);
        });
        List<Duration> timeouts = services.stream()
                .map(service -> service.timeout(TYPICAL_DURATION))
                .toList();
        left.entrySet().removeIf(one -> {
            int service = one.getKey().contains(":s0:") ? 0 : 1;
            boolean expired = now - one.getValue() > timeouts.get(service).toMillis();
            if (expired) {
                server.remove(one.getKey());
                services.get(service).onCompleted(one.getKey(), false, nanos(now));
            }
            return expired;
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void callersOfBothServicesProgressEverySecond(long seed) {
        assertThat(commitsOf(seed)).isGreaterThan(10_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void instancesNoticeBranchesFinishedByOthersInTime(long seed) {
        inTurn = true;
        assertThat(commitsOf(seed)).isGreaterThan(5_000);
    }

    private int commitsOf(long seed) {
        List<Caller> callers = callers(seed, 0);
        int total = 0;
        for (int now = 0; now < 20 * SECOND; now++) {
            scan(now);
            for (Caller caller : callers) {
                caller.tick(now);
            }
            if (now % SECOND == SECOND - 1) {
                assertThat(commits).as("second %d", now / SECOND).doesNotContain(0);
                total += commits[0] + commits[1];
                commits[0] = 0;
                commits[1] = 0;
            }
        }
        assertThat(foundNone).as("PREPAREs in vain, of %d commits", total).isLessThan(total / 20);
        return total;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void vanishedCallersDelayOthersForSecondsNotForTimeouts(long seed) {
        assertThat(longestStall(callers(seed, 1.0 / 3))).isLessThan(7 * SECOND);
    }

    /**
     * The other service's equal share must not use up all slots that the vanished callers left free, or its first
     * branches find no slot for their second for six seconds. When both services claim everything at the same moment,
     * as here, each needs two checks to correct its view.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void callersOfAnotherServiceDoNotWaitForAbandonedBranches(long seed) {
        Random random = new Random(seed);
        List<Caller> callers = new ArrayList<>();
        for (int number = 0; number < CALLERS; number++) {
            callers.add(number % 3 == 0 ? new Caller(number, 1, random, 1) : new Caller(number, 0, random, 0));
        }

        assertThat(longestStall(callers)).isLessThan(3 * SECOND);
    }

    /** Returns the longest time without a commit during one minute, in milliseconds. */
    private int longestStall(List<Caller> callers) {
        int last = 0;
        int longest = 0;
        for (int now = 0; now < 60 * SECOND; now++) {
            scan(now);
            int before = commits[0] + commits[1];
            // Rotate, because the first callers in the list get the free slots.
            Collections.rotate(callers, 7);
            for (Caller caller : callers) {
                caller.tick(now);
            }
            if (commits[0] + commits[1] > before) {
                longest = Math.max(longest, now - last);
                last = now;
            }
        }
        return Math.max(longest, 60 * SECOND - last);
    }
}

package dev.concordat.participant.internal.branch;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two services on one server, and callers whose transactions need a branch at each, many more than there are slots for: by a
 * clock of milliseconds, drawn from a seed.
 */
class SlotCrowdTest {

    private static final int SLOTS = 24;
    private static final int CALLERS = 64;
    private static final int SECOND = 1_000;
    private static final int PATIENCE = 500;
    private static final int GLANCE = 20;
    private static final Duration USUALLY = Duration.ofSeconds(30);

    private final List<SlotClaims> services = List.of(service(), service());
    private final Set<String> server = new LinkedHashSet<>();
    private final int[] commits = new int[2];
    private final Map<String, Integer> left = new LinkedHashMap<>();
    private int foundNone;

    /** Whether they are instances of one service, any of which is told of a decision. */
    private boolean inTurn;

    private static SlotClaims service() {
        return new SlotClaims(2, Duration.ofSeconds(5));
    }

    /** One after the other: a branch at one service, a branch at the other, the decision. */
    private final class Caller {
        private final Random random;
        private final int number;
        private final double vanishing;
        private final int home;
        private int done;
        private int since;
        private int readyAt = -1;
        private final List<String> held = new ArrayList<>();

        /** Of its transactions, the part {@code vanishing} ends with the first branch, and nobody decides them. */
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
                    at(done).begins();
                    readyAt = now + 1 + random.nextInt(10);
                } else if (now - since > PATIENCE) {
                    end(now);
                }
            } else if (now >= readyAt) {
                prepare(now);
            }
        }

        private void prepare(int now) {
            String gid = "concordat:c:" + number + "-" + now + ":" + done + ":s" + (home + done) % 2 + ":30000";
            at(done).prepares(gid);
            if (server.size() == SLOTS) {
                foundNone++;
                at(done).foundNone(gid);
                at(done).endsUnprepared();
                end(now);
                return;
            }
            server.add(gid);
            at(done).isPrepared(gid, nanos(now));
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
                SlotClaims told = inTurn ? services.get(random.nextInt(2)) : at(branch);
                told.ended(held.get(branch), true, nanos(now));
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

    private void look(int now) {
        if (now % SECOND == 0) {
            lookAfter(now);
        } else if (now % GLANCE == 0) {
            services.forEach(service -> {
                service.lookBegins();
                service.glanced(SLOTS, server);
            });
        }
    }

    /** What each service does once a second: it looks, and has aborted what waited too long for its decision. */
    private void lookAfter(int now) {
        services.forEach(service -> {
            service.lookBegins();
            service.looked(SLOTS, server);
        });
        List<Duration> timeouts =
                services.stream().map(service -> service.timeout(USUALLY)).toList();
        left.entrySet().removeIf(one -> {
            int service = one.getKey().contains(":s0:") ? 0 : 1;
            boolean expired = now - one.getValue() > timeouts.get(service).toMillis();
            if (expired) {
                server.remove(one.getKey());
                services.get(service).ended(one.getKey(), false, nanos(now));
            }
            return expired;
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void thereIsProgressInEverySecondForCallersOfBoth(long seed) {
        assertThat(commitsOf(seed)).isGreaterThan(10_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void instancesOfOneServiceLearnInTimeWhatTheOthersEnded(long seed) {
        inTurn = true;
        assertThat(commitsOf(seed)).isGreaterThan(5_000);
    }

    private int commitsOf(long seed) {
        List<Caller> callers = callers(seed, 0);
        int total = 0;
        for (int now = 0; now < 20 * SECOND; now++) {
            look(now);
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
    void whenAThirdOfTheCallersVanishTheOthersWaitForSecondsAndNotForTimeouts(long seed) {
        assertThat(longestStandstill(callers(seed, 1.0 / 3))).isLessThan(7 * SECOND);
    }

    /**
     * The equal part of the other service was all that they had left free, and its first branches found no slot for their second, for
     * six seconds. Where both take all at the same moment, as here, it takes two looks until each knows better.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void whoBeginsAtAnotherServiceDoesNotWaitUntilWhatTheVanishedHaveLeftIsAborted(long seed) {
        Random random = new Random(seed);
        List<Caller> callers = new ArrayList<>();
        for (int number = 0; number < CALLERS; number++) {
            callers.add(number % 3 == 0 ? new Caller(number, 1, random, 1) : new Caller(number, 0, random, 0));
        }

        assertThat(longestStandstill(callers)).isLessThan(3 * SECOND);
    }

    /** In a minute; milliseconds. */
    private int longestStandstill(List<Caller> callers) {
        int last = 0;
        int longest = 0;
        for (int now = 0; now < 60 * SECOND; now++) {
            look(now);
            int before = commits[0] + commits[1];
            // Whoever comes first gets what is free.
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

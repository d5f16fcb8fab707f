package dev.concordat.participant.internal.coordinator.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.request.RequestPlan.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests against arbitrary node behavior, in simulated time. {@code RequestRunnerTest} covers individual cases. */
class RequestPlanTest {

    private static final Duration BUDGET = Duration.ofSeconds(15);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final long LONGEST_OVERRUN = Duration.ofSeconds(1).toNanos();
    private static final int RUNS = 2_000;
    private static final RequestResult LOW_DISK_SPACE =
            RequestResult.of(503, "/concordat/problems/low-disk-space", "", "a node");

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void requestEndsInTimeWithAResultConsistentWithItsAttempts(int nodes) {
        for (long seed = 0; seed < RUNS; seed++) {
            new Run(seed, nodes).check();
        }
    }

    @Test
    void refusingNodesAreRetriedUntilTheTimeout() {
        RequestPlan plan = plan(3, new SplittableRandom(1), 0);
        long now = 0;
        int requests = 0;
        Step step = plan.begin(now);
        while (!(step instanceof Step.Done)) {
            if (step instanceof Step.Send send) {
                assertThat(send.node()).isEqualTo(requests++ % 3);
                plan.onSent(now);
                step = plan.onResult(send.node(), new RequestResult.NotDelivered("503"), now);
            } else if (step instanceof Step.Backoff backoff) {
                assertThat(requests % 3).as("rests after a round only").isZero();
                now += Duration.ofMillis(backoff.millis()).toNanos();
                step = plan.onBackoffElapsed(now);
            }
        }

        assertThat(((Step.Done) step).result()).isInstanceOf(RequestResult.NotDelivered.class);
        assertThat(requests).isBetween(3 * 15, 3 * 50);
    }

    @Test
    void lowDiskSpaceEndsTheRequestAtTheFirstNodeThatReportsIt() {
        RequestPlan plan = started();
        plan.onResult(0, new RequestResult.NotDelivered("no connection"), 0);
        plan.onSent(0);

        assertThat(resultOf(plan.onResult(1, LOW_DISK_SPACE, 0)))
                .isInstanceOf(RequestResult.NotDelivered.class)
                .asString()
                .contains("concordat.disk.min-free");
    }

    @Test
    void lowDiskSpaceAfterALostResponseLeavesTheOutcomeUnknown() {
        RequestPlan plan = started();
        plan.onResult(0, new RequestResult.Lost("reset"), 0);
        plan.onSent(0);

        assertThat(resultOf(plan.onResult(1, LOW_DISK_SPACE, 0))).isInstanceOf(RequestResult.Lost.class);
    }

    @Test
    void lowDiskSpaceAtAHedgeAwaitsTheFirstAttempt() {
        RequestResult committed = new RequestResult.Responded(200, "{}");
        for (RequestResult first : List.of(committed, new RequestResult.Lost("reset"), LOW_DISK_SPACE)) {
            RequestPlan plan = started();
            assertThat(plan.onTimeout(0)).isInstanceOf(Step.Send.class);
            plan.onSent(0);

            assertThat(plan.onResult(1, LOW_DISK_SPACE, 0)).isInstanceOf(Step.Await.class);
            assertThat(resultOf(plan.onResult(0, first, 0))).hasSameClassAs(first);
        }
    }

    private static RequestPlan started() {
        RequestPlan plan = plan(3, new SplittableRandom(1), 0);
        plan.begin(0);
        plan.onSent(0);
        return plan;
    }

    private static RequestResult resultOf(Step step) {
        assertThat(step).isInstanceOf(Step.Done.class);
        return ((Step.Done) step).result();
    }

    private static RequestPlan plan(int nodes, SplittableRandom random, int first) {
        return plan(nodes, random, first, BUDGET.toNanos());
    }

    private static RequestPlan plan(int nodes, SplittableRandom random, int first, long deadline) {
        RequestTimeouts timeout = new RequestTimeouts(nodes, REQUEST_TIMEOUT, Duration.ofMillis(500));
        return new RequestPlan(timeout, new HedgeBudget(), random, (from, to) -> {}, first, BUDGET.toNanos(), deadline);
    }

    /** One request to nodes that respond, refuse, drop the connection, reject or stay silent. */
    private static final class Run {
        private final SplittableRandom random;
        private final long seed;
        private final long deadline;
        private final RequestPlan plan;
        private final Deque<Attempt> running = new ArrayDeque<>();
        private final List<RequestResult> ended = new ArrayList<>();
        private long now;
        private int requests;

        private record Attempt(int node, long until, RequestResult reply) {}

        Run(long seed, int nodes) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            this.deadline = random.nextLong(BUDGET.toNanos()) + 1;
            this.plan = plan(nodes, random, random.nextInt(nodes), deadline);
        }

        void check() {
            Step step = plan.begin(now);
            while (!(step instanceof Step.Done)) {
                step = execute(step);
            }
            RequestResult reply = ((Step.Done) step).result();
            String run = "seed " + seed;
            assertThat(now).as(run).isLessThanOrEqualTo(BUDGET.toNanos() + LONGEST_OVERRUN);
            if (reply instanceof RequestResult.NotDelivered) {
                assertThat(ended).as(run).hasSize(requests).noneMatch(RequestResult.Lost.class::isInstance);
            }
            if (reply instanceof RequestResult.Responded response && !response.isConclusive()) {
                assertThat(ended).as(run).hasSize(requests).noneMatch(RequestResult.Lost.class::isInstance);
            }
        }

        private Step execute(Step step) {
            if (step instanceof Step.Send send) {
                if (ended.size() == requests && ended.stream().noneMatch(RequestResult.Lost.class::isInstance)) {
                    assertThat(requests == 0 || now < deadline)
                            .as("seed %s asks in vain", seed)
                            .isTrue();
                }
                requests++;
                long takes = random.nextLong(send.timeout().toNanos() + 1);
                RequestResult reply = reply();
                long finished = now + send.timeout().toNanos();
                running.add(
                        switch (random.nextInt(8)) {
                            case 0, 1 -> new Attempt(send.node(), finished, new RequestResult.Lost("timeout"));
                            case 2 -> new Attempt(send.node(), Long.MAX_VALUE, new RequestResult.Lost("never ends"));
                            default -> new Attempt(send.node(), now + takes, reply);
                        });
                assertThat(running).hasSizeLessThanOrEqualTo(2);
                return plan.onSent(now);
            }
            if (step instanceof Step.Backoff backoff) {
                assertThat(running).isEmpty();
                now += Duration.ofMillis(backoff.millis()).toNanos();
                return plan.onBackoffElapsed(now);
            }
            long until = now + ((Step.Await) step).nanos();
            Attempt next = running.stream()
                    .min((one, other) -> Long.compare(one.until(), other.until()))
                    .orElseThrow();
            if (next.until() > until) {
                now = until;
                return plan.onTimeout(now);
            }
            running.remove(next);
            ended.add(next.reply());
            now = next.until();
            return plan.onResult(next.node(), next.reply(), now);
        }

        private RequestResult reply() {
            return switch (random.nextInt(6)) {
                case 0 -> new RequestResult.Responded(200, "{}");
                case 1 -> new RequestResult.Responded(400, "{}");
                case 2 -> new RequestResult.Lost("reset");
                case 3 -> new RequestResult.NotDelivered("503", Duration.ofSeconds(random.nextInt(5)));
                default -> new RequestResult.NotDelivered("503");
            };
        }
    }
}

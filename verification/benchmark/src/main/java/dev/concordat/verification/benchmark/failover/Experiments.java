package dev.concordat.verification.benchmark.failover;

import dev.concordat.verification.support.JavaProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The failover experiments, which disrupt the cluster while clients commit. Each returns lines for the report. */
final class Experiments {

    /** The wait before each outage, so that it hits a working cluster. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(1);

    private static final Duration SLICE = Duration.ofSeconds(8);

    private final FailoverCluster cluster;
    private final CommitCheck commitCheck;

    Experiments(FailoverCluster cluster, CommitCheck commitCheck) {
        this.cluster = cluster;
        this.commitCheck = commitCheck;
    }

    /** Disables the leader the given number of times, and measures from the start of each outage. */
    List<String> loseLeader(Outage outage, int times, Committers clients) throws InterruptedException {
        if (times == 0) {
            return List.of();
        }
        List<Long> clusterGaps = new ArrayList<>();
        List<Long> worstClientGaps = new ArrayList<>();
        long failed = 0;
        List<Call> earlier = List.of();
        for (int i = 1; i <= times; i++) {
            Thread.sleep(SETTLE_TIME);
            JavaProcess leader = cluster.awaitLeader();
            long from = System.nanoTime();
            outage.begin(leader);
            Thread.sleep(outage.duration());
            outage.end(leader);
            long to = System.nanoTime();
            List<Call> calls = clients.drain();
            commitCheck.check(calls);
            List<Call> recentCalls =
                    Stream.of(earlier, calls).flatMap(List::stream).toList();
            clusterGaps.add(Gaps.ofCluster(recentCalls, from, to));
            worstClientGaps.add(Gaps.ofWorstClient(recentCalls, from, to));
            failed += calls.stream().filter(call -> !call.committed()).count();
            earlier = calls;
            System.out.printf(
                    Locale.ROOT,
                    "%s %d/%d of %s: no commit for %d ms, worst client %d ms%n",
                    outage.name(),
                    i,
                    times,
                    leader.name(),
                    clusterGaps.getLast() / 1_000_000,
                    worstClientGaps.getLast() / 1_000_000);
        }
        return List.of(
                "leader " + outage.name() + ": time without any commit: " + Distribution.of(clusterGaps),
                "leader " + outage.name() + ": time without a commit for the unluckiest client: "
                        + Distribution.of(worstClientGaps),
                "leader " + outage.name() + ": calls that did not end as committed: " + failed);
    }

    /** Compares the performance of three nodes and of two, alternating between them. */
    List<String> oneNodeDown(int rounds, Committers clients) throws InterruptedException {
        if (rounds == 0) {
            return List.of();
        }
        List<Long> three = new ArrayList<>();
        List<Long> two = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            three.addAll(slice(clients));
            JavaProcess follower = cluster.awaitFollower();
            follower.kill();
            Thread.sleep(SETTLE_TIME);
            two.addAll(slice(clients));
            follower.start();
            follower.awaitReady();
            Thread.sleep(SETTLE_TIME);
        }
        double seconds = rounds * SLICE.toMillis() / 1000.0;
        return List.of(
                String.format(
                        Locale.ROOT, "three nodes: %.0f commits/s, %s", three.size() / seconds, Distribution.of(three)),
                String.format(
                        Locale.ROOT, "two of three: %.0f commits/s, %s", two.size() / seconds, Distribution.of(two)),
                String.format(
                        Locale.ROOT,
                        "two of three against three: throughput %.2f, p50 %.2f, p99 %.2f",
                        (double) two.size() / three.size(),
                        Distribution.of(two).millis(.5) / Distribution.of(three).millis(.5),
                        Distribution.of(two).millis(.99)
                                / Distribution.of(three).millis(.99)));
    }

    private List<Long> slice(Committers clients) throws InterruptedException {
        clients.drain();
        Thread.sleep(SLICE);
        List<Call> calls = clients.drain();
        commitCheck.check(calls);
        return calls.stream().filter(Call::committed).map(Call::nanos).toList();
    }
}

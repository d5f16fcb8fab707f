package dev.concordat.verification.benchmark.locks;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.verification.benchmark.Report;
import dev.concordat.verification.benchmark.Settings;
import dev.concordat.verification.support.Profile;
import dev.concordat.verification.support.WarmUp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * Measures lock and unlock pairs per second at three coordinators and at three etcd nodes, in alternating slices.
 * {@code -Dbenchmark.etcd} names the etcd executable; the default is the one on the {@code PATH}.
 */
class LockBenchmark {

    private final Settings settings = Settings.ofSystem("1,64", 3, 3, 300);

    @Test
    void timedLocksAndEtcd() throws IOException, InterruptedException {
        String etcd = System.getProperty("benchmark.etcd", "etcd");
        assumeTrue(isInstalled(etcd), "needs etcd: apt-get install etcd-server");
        Report report = new Report("locks");
        try (ConcordatLocks ours = new ConcordatLocks();
                LockServer theirs = new EtcdLocks(etcd)) {
            int most = settings.callers().getLast();
            LockLoad busiest = new LockLoad(most, false, settings.slice());
            List<LockLoad> loads = new ArrayList<>();
            settings.callers().forEach(callers -> loads.add(new LockLoad(callers, false, settings.slice())));
            loads.add(new LockLoad(most, true, settings.slice()));

            loads.getLast().run(ours);
            boolean warm = new WarmUp(settings.warmUp())
                    .run(ours.name(), ours.processes(), () -> busiest.run(ours).perSecond());
            // The gRPC client in this JVM needs compiling too.
            new WarmUp(settings.warmUp().dividedBy(4))
                    .run(theirs.name(), List.of(ProcessHandle.current()), () -> busiest.run(theirs)
                            .perSecond());

            report.add(
                    "| callers | locks | Concordat pairs/s | etcd pairs/s | Concordat CPU ms per pair | etcd CPU ms per pair |\n|---|---|---|---|---|---|");
            for (LockLoad load : loads) {
                report.add(row(load, ours, theirs));
            }
            report.add(warm ? "" : "\nThe coordinators' warm-up did not converge.");
            if (Boolean.getBoolean("benchmark.details")) {
                for (LockLoad load : loads) {
                    report.add(Profile.of(
                            load.toString(), ours.nodes(), () -> load.run(ours).pairs()));
                }
            }
        }
    }

    private String row(LockLoad load, LockServer ours, LockServer theirs) throws InterruptedException {
        List<LockLoad.Result> own = new ArrayList<>();
        List<LockLoad.Result> other = new ArrayList<>();
        for (int round = 0; round < settings.rounds(); round++) {
            own.add(load.run(ours));
            other.add(load.run(theirs));
        }
        return String.format(
                Locale.ROOT,
                "| %d | %s | %.0f | %.0f | %.2f | %.2f |",
                load.callers(),
                load.shared() ? "one for all" : "one each",
                median(own).perSecond(),
                median(other).perSecond(),
                median(own).cpuMillis(),
                median(other).cpuMillis());
    }

    private static LockLoad.Result median(List<LockLoad.Result> results) {
        return results.stream()
                .sorted(Comparator.comparingDouble(LockLoad.Result::perSecond))
                .toList()
                .get(results.size() / 2);
    }

    private static boolean isInstalled(String etcd) throws InterruptedException {
        try {
            return new ProcessBuilder(etcd, "--version")
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}

package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.stack.host.Shell;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The network namespace of the comparison. Seata's server listens on every interface without authentication. */
final class Namespace implements AutoCloseable {

    private final ProcessReaper reaper;
    private int nextPort = 7_000;

    /** Starts loopback and the program that delays packets, after checking that the namespace is a new one. */
    Namespace() throws IOException {
        if (!Shell.run("ip", "address", "show", "up").isBlank()) {
            throw new IllegalStateException(
                    "The comparison needs a new network namespace. Start it through ComparisonBenchmark");
        }
        Shell.run("ip", "link", "set", "lo", "up");
        Path directory = Files.createTempDirectory("concordat-latency-");
        this.reaper = ProcessReaper.start(directory);
        String program = directory.resolve("latency").toString();
        Shell.run("gcc", "-O2", "-o", program, "src/main/c/latency.c", "-lnetfilter_queue", "-lnfnetlink");
        Process delayer = new ProcessBuilder("nice", "-n", "-20", program)
                .redirectErrorStream(true)
                .start();
        reaper.register(delayer);
        String status = delayer.inputReader(StandardCharsets.UTF_8).readLine();
        if (!"ready".equals(status)) {
            throw new IllegalStateException("Could not delay packets: " + status);
        }
    }

    /** Returns an unused port, to which Seata can add 1,000 and 2,000 for its RPC and Raft ports. */
    int reserveSeataPort() {
        return nextPort++;
    }

    /** Adds 1 ms to every TCP round trip, including those to the databases, or removes it. */
    void setDelayed(boolean delayed) {
        Shell.run("iptables", "-F", "INPUT");
        if (delayed) {
            Shell.run("iptables", "-A", "INPUT", "-p", "tcp", "-j", "NFQUEUE");
        }
    }

    @Override
    public void close() {
        reaper.close();
    }
}

package dev.concordat.sample.demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The demo's settings, read from the system properties {@code -Ddemo.…}.
 *
 * @param repository root of the source tree
 * @param logs directory of the log files
 * @param ports the ports of all processes
 * @param transfers number of transfers
 * @param clients number of concurrent clients
 * @param onMariaDb the services whose database is on MariaDB
 * @param exit whether to exit after the audit
 */
record DemoSettings(
        Path repository, Path logs, Ports ports, int transfers, int clients, Set<String> onMariaDb, boolean exit) {

    /** The listen ports. Each coordinator has one for HTTP and one for Raft, and PostgreSQL takes any free port for 0. */
    record Ports(List<Integer> coordinators, List<Integer> raft, int transfer, int bankA, int bankB, int postgres) {}

    static DemoSettings fromSystemProperties() {
        int coordinator = number("coordinator-port", 8700);
        int raft = number("raft-port", 8801);
        var ports = new Ports(
                List.of(coordinator, coordinator + 1, coordinator + 2),
                List.of(raft, raft + 1, raft + 2),
                number("transfer-port", 8710),
                number("bank-a-port", 8711),
                number("bank-b-port", 8712),
                number("postgres-port", 0));
        return new DemoSettings(
                Path.of(System.getProperty("demo.repository", ".")),
                Path.of(System.getProperty("demo.logs", "target/demo-logs")),
                ports,
                number("transfers", 200),
                number("clients", 8),
                servicesOnMariaDb(),
                !System.getProperty("demo.exit", "false").equals("false"));
    }

    /** Returns an error message for each port that is already in use. */
    List<String> portConflicts() {
        Map<Integer, String> flags = new LinkedHashMap<>();
        ports.coordinators().forEach(port -> flags.put(port, "demo.coordinator-port=… (the first of three)"));
        ports.raft().forEach(port -> flags.put(port, "demo.raft-port=… (the first of three)"));
        flags.put(ports.transfer(), "demo.transfer-port=…");
        flags.put(ports.bankA(), "demo.bank-a-port=…");
        flags.put(ports.bankB(), "demo.bank-b-port=…");
        flags.put(ports.postgres(), "demo.postgres-port=…");
        List<String> conflicts = new ArrayList<>();
        flags.forEach((port, flag) -> {
            if (!isFree(port)) {
                conflicts.add("Port %d is taken: stop the process that listens on it, or choose another port with -D%s"
                        .formatted(port, flag));
            }
        });
        return conflicts;
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 0, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private static Set<String> servicesOnMariaDb() {
        Set<String> services = Stream.of(System.getProperty("demo.mariadb", "").split(","))
                .filter(name -> !name.isBlank())
                .collect(Collectors.toCollection(TreeSet::new));
        if (!Set.of("bank-a", "bank-b", "transfer").containsAll(services)) {
            throw new IllegalStateException(
                    "-Ddemo.mariadb is " + services + ", but may list only bank-a, bank-b and transfer");
        }
        return services;
    }

    private static int number(String name, int defaultValue) {
        return Integer.getInteger("demo." + name, defaultValue);
    }
}

package dev.concordat.verification.chaos.host;

import dev.concordat.verification.stack.host.Host;
import dev.concordat.verification.stack.host.Shell;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Manages the packet filters of all hosts. Each fault adds and removes its rules under a name, and the union of all
 * rules applies. This machine's own filter is never changed, so packets to it are dropped at the sender. Thread-safe.
 */
public final class Firewall {

    private final List<Host> hosts;
    private final Map<String, List<PacketRule>> rules = new LinkedHashMap<>();
    private final Map<String, String> loaded = new TreeMap<>();

    public Firewall(List<Host> hosts) {
        this.hosts = List.copyOf(hosts);
    }

    /** Sets the rules of a fault, replacing its previous ones. */
    public synchronized void put(String fault, List<PacketRule> faultRules) {
        rules.put(fault, List.copyOf(faultRules));
        load();
    }

    /** Removes the rules of a fault. */
    public synchronized void remove(String fault) {
        rules.remove(fault);
        load();
    }

    /** Removes all rules. */
    public synchronized void clear() {
        rules.clear();
        load();
    }

    private void load() {
        List<PacketRule> all = rules.values().stream().flatMap(List::stream).toList();
        for (Host host : hosts) {
            String table = table(host, all);
            if (!table.equals(loaded.getOrDefault(host.name(), table(host, List.of())))) {
                List<String> command = new ArrayList<>(host.prefix());
                command.add("iptables-restore");
                Shell.runWithInput(table, command);
                loaded.put(host.name(), table);
            }
        }
    }

    /** Returns the {@code iptables-restore} input for the host. */
    static String table(Host host, List<PacketRule> rules) {
        StringBuilder text = new StringBuilder("*filter\n:INPUT ACCEPT [0:0]\n:OUTPUT ACCEPT [0:0]\n");
        rules.stream()
                .flatMap(rule -> lines(host, rule))
                .forEach(line -> text.append(line).append('\n'));
        return text.append("COMMIT\n").toString();
    }

    private static Stream<String> lines(Host host, PacketRule rule) {
        return switch (rule) {
            case PacketRule.Drop drop ->
                line(host, drop.from(), drop.to(), probabilityMatch(drop.percent()) + "-j DROP");
            case PacketRule.Reject reject ->
                line(host, reject.from(), reject.to(), "-p tcp -j REJECT --reject-with tcp-reset");
            case PacketRule.Queue queue ->
                queue.to().equals(host)
                        ? Stream.of("-A INPUT -i eth0 -j NFQUEUE --queue-num " + queue.number() + " --queue-bypass")
                        : Stream.of();
        };
    }

    private static Stream<String> line(Host host, Host from, Host to, String action) {
        if (to.equals(host)) {
            return Stream.of("-A INPUT -s %s %s".formatted(from.address(), action));
        }
        return to.isHostMachine() && from.equals(host)
                ? Stream.of("-A OUTPUT -d %s %s".formatted(to.address(), action))
                : Stream.of();
    }

    private static String probabilityMatch(int percent) {
        return percent >= 100 ? "" : "-m statistic --mode random --probability %d.%02d ".formatted(0, percent);
    }
}

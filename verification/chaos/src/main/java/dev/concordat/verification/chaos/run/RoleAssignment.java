package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.process.Node;
import dev.concordat.verification.chaos.process.TestBed;
import dev.concordat.verification.chaos.schedule.Target;
import dev.concordat.verification.stack.host.Host;
import java.util.ArrayList;
import java.util.List;

/**
 * The assignment of the coordinator roles to hosts at one moment.
 *
 * @param leader the leader's host, or a stand-in if there is no leader
 * @param followers the hosts of the other two nodes
 */
record RoleAssignment(String leader, List<String> followers) {

    /** A sending and a receiving host. */
    record Pair(Host from, Host to) {}

    String name(Target target) {
        return switch (target) {
            case LEADER -> leader;
            case FOLLOWER -> followers.getFirst();
            case OTHER_FOLLOWER -> followers.getLast();
            case BANK_A, BANK_B, BANK_B2, TRANSFER, DB_A, DB_B, MARIADB, CLIENT -> target.toString();
        };
    }

    List<String> names(List<Target> targets) {
        return targets.stream().map(this::name).toList();
    }

    /** Returns the targets' processes. The client target has none that faults can affect. */
    List<Node> nodes(TestBed testBed, List<Target> targets) {
        return targets.stream()
                .filter(target -> target != Target.CLIENT)
                .map(target -> testBed.node(name(target)))
                .toList();
    }

    /** Returns the targets' hosts, except for this machine. */
    List<Host> hosts(TestBed testBed, List<Target> targets) {
        return targets.stream()
                .map(target -> host(testBed, target))
                .filter(host -> !host.isHostMachine())
                .toList();
    }

    /**
     * Returns all sender and receiver pairs, except those of this machine and a database, which it must always be able
     * to audit.
     */
    List<Pair> pairs(TestBed testBed, List<Target> from, List<Target> to) {
        List<Pair> pairs = new ArrayList<>();
        for (Target sender : from) {
            for (Target receiver : to) {
                Pair pair = new Pair(host(testBed, sender), host(testBed, receiver));
                boolean auditLink = (pair.from().isHostMachine() && receiver.isDatabase())
                        || (pair.to().isHostMachine() && sender.isDatabase());
                if (!pair.from().equals(pair.to()) && !auditLink) {
                    pairs.add(pair);
                }
            }
        }
        return pairs;
    }

    private Host host(TestBed testBed, Target target) {
        return target == Target.CLIENT
                ? testBed.network().hostMachine()
                : testBed.node(name(target)).host();
    }
}

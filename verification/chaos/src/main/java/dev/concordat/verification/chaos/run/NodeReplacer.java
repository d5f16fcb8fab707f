package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.oracle.Operator;
import dev.concordat.verification.chaos.process.CoordinatorHosts.Identity;
import dev.concordat.verification.chaos.process.Node;
import dev.concordat.verification.chaos.process.Sites;
import dev.concordat.verification.chaos.process.TestBed;
import java.net.URI;
import java.util.List;

/** Replaces a coordinator that has lost its disk, one node at a time. */
final class NodeReplacer {

    private final Operator operator = new Operator(Sites.OPERATOR_TOKEN);
    private final TestBed testBed;
    private final ProgressLog progressLog;

    NodeReplacer(TestBed testBed, ProgressLog progressLog) {
        this.testBed = testBed;
        this.progressLog = progressLog;
    }

    /** Kills the node on the given host, and returns when its successor is a voter. */
    synchronized void replace(String slot) {
        Node node = testBed.node(slot);
        Identity old = testBed.coordinators().identityAt(slot);
        List<URI> others = Sites.COORDINATORS.stream()
                .filter(other -> !other.equals(slot))
                .map(other ->
                        URI.create(testBed.coordinators().identityAt(other).url()))
                .toList();
        node.holdDown();
        try {
            node.kill();
            operator.remove(old.name(), others);
            progressLog.log("removed " + old.name());
            testBed.replaceCoordinator(slot);
        } finally {
            node.release();
        }
        Identity successor = testBed.coordinators().identityAt(slot);
        operator.add(successor.name(), successor.raftAddress(), successor.url(), others);
        progressLog.log("added " + successor.name() + " in the place of " + old.name());
    }
}

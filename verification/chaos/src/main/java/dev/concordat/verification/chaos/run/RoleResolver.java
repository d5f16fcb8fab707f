package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.oracle.CoordinatorClient;
import dev.concordat.verification.chaos.process.Node;
import dev.concordat.verification.chaos.process.Sites;
import dev.concordat.verification.chaos.process.TestBed;
import java.util.ArrayList;
import java.util.List;

/** Determines which coordinator is the leader. */
final class RoleResolver {

    private final TestBed testBed;
    private final CoordinatorClient coordinators;

    RoleResolver(TestBed testBed, CoordinatorClient coordinators) {
        this.testBed = testBed;
        this.coordinators = coordinators;
    }

    /**
     * Returns the current roles, with the leader that most running nodes report, or the first node if none reports one.
     */
    RoleAssignment resolve() {
        List<String> reportedLeaders = new ArrayList<>();
        for (String name : Sites.COORDINATORS) {
            Node node = testBed.node(name);
            String leader = node.isAlive() ? coordinators.leaderReportedBy(name) : null;
            if (leader != null) {
                testBed.coordinators().slotOf(leader).ifPresent(reportedLeaders::add);
            }
        }
        String leader = Sites.COORDINATORS.getFirst();
        long maxVotes = 0;
        for (String name : Sites.COORDINATORS) {
            long votes = reportedLeaders.stream().filter(name::equals).count();
            if (votes > maxVotes) {
                maxVotes = votes;
                leader = name;
            }
        }
        List<String> followers = new ArrayList<>(Sites.COORDINATORS);
        followers.remove(leader);
        return new RoleAssignment(leader, followers);
    }
}

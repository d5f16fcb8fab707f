package dev.concordat.verification.chaos.campaign;

import dev.concordat.verification.chaos.oracle.CoordinatorClient;
import dev.concordat.verification.chaos.process.Node;
import dev.concordat.verification.chaos.process.Sites;
import dev.concordat.verification.chaos.process.TestBed;
import java.util.ArrayList;
import java.util.List;

/** Determines which coordinator is the leader. */
final class Roles {

    private final TestBed bed;
    private final CoordinatorClient coordinators;

    Roles(TestBed bed, CoordinatorClient coordinators) {
        this.bed = bed;
        this.coordinators = coordinators;
    }

    /**
     * Returns the current roles, with the leader that most running nodes report, or the first node if none reports one.
     */
    Cast now() {
        List<String> seen = new ArrayList<>();
        for (String name : Sites.COORDINATORS) {
            Node node = bed.node(name);
            String leader = node.isAlive() ? coordinators.leaderSeenBy(name) : null;
            if (leader != null) {
                bed.coordinators().slotOf(leader).ifPresent(seen::add);
            }
        }
        String leader = Sites.COORDINATORS.getFirst();
        long most = 0;
        for (String name : Sites.COORDINATORS) {
            long votes = seen.stream().filter(name::equals).count();
            if (votes > most) {
                most = votes;
                leader = name;
            }
        }
        List<String> followers = new ArrayList<>(Sites.COORDINATORS);
        followers.remove(leader);
        return new Cast(leader, followers);
    }
}

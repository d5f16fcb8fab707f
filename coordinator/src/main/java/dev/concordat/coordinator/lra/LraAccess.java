package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Objects;

/** A caller's access to individual LRAs. The controllers declare the roles that each request needs in addition. */
record LraAccess(Caller caller) {

    static LraAccess of(HttpServletRequest request) {
        return new LraAccess(Callers.of(request));
    }

    String principal() {
        return Objects.requireNonNullElse(caller.principal(), "");
    }

    /** Whether the caller started or joined the LRA or one of its ancestors. */
    boolean isMember(LraTree tree, String id) {
        return tree.lineage(id).stream()
                .anyMatch(lra -> owns(lra.owner())
                        || tree.participantsOf(lra.id()).anyMatch(participant -> owns(participant.owner())));
    }

    boolean mayRead(LraTree tree, String id) {
        return caller.hasAnyRole(Role.VIEWER) || isMember(tree, id);
    }

    void requireReader(LraTree tree, String id) {
        require(mayRead(tree, id), "Only viewers and the principals that started or joined an LRA may read it.");
    }

    void requireMember(LraTree tree, String id) {
        require(isMember(tree, id), "Only the principals that started or joined an LRA may end or renew it.");
    }

    void requireMayJoin(LraTree tree, String id) {
        require(
                caller.hasAnyRole(Role.PARTICIPANT) || isMember(tree, id),
                "Joining another principal's LRA requires the role participant.");
    }

    void requireOwner(Participant participant) {
        require(owns(participant.owner()), "Another principal enlisted this participant: use its token.");
    }

    private boolean owns(String owner) {
        return caller.isOperator() || owner.equals(principal());
    }

    private static void require(boolean allowed, String message) {
        if (!allowed) {
            throw Problem.FORBIDDEN.because(message + " Nothing was changed.");
        }
    }
}

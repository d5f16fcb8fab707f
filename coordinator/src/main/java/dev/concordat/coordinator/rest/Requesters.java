package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Requester;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.web.Callers;
import dev.concordat.coordinator.web.Problem;
import dev.concordat.coordinator.web.ProblemException;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;

/** On whose behalf the runtime is asked. */
final class Requesters {

    private Requesters() {}

    static Requester of(HttpServletRequest request) {
        return of(request, request.getHeader(TraceParent.NAME));
    }

    /** @param traceparent of what is asked, where a request asks several things */
    static Requester of(HttpServletRequest request, @Nullable String traceparent) {
        Caller caller = Callers.of(request);
        String principal = caller.principal() == null ? Header.NO_NAME : caller.principal();
        return new Requester(principal, caller.isOperator() ? caller.name() : null, TraceParent.read(traceparent));
    }

    /**
     * A participant may join, with a branch of its own, what somebody else has begun.
     *
     * @throws ProblemException if it is a participant only, and the branch is another one's
     */
    static Requester enlisting(HttpServletRequest request, BranchSpec branch) {
        Caller caller = Callers.of(request);
        if (caller.speaksFor(branch.participant().value())) {
            return Requester.NOBODY;
        }
        if (!caller.hasAny(Role.CLIENT)) {
            throw notItself(caller);
        }
        return of(request);
    }

    /**
     * Who speaks for a participant: itself, or whoever has no name of its own.
     *
     * @param named as whom the caller speaks, if it says so
     * @return as whom it speaks; null if nobody says so
     * @throws ProblemException if it is another participant
     */
    static @Nullable ParticipantName participant(HttpServletRequest request, @Nullable ParticipantName named) {
        Caller caller = Callers.of(request);
        if (named != null) {
            if (!caller.speaksFor(named.value())) {
                throw notItself(caller);
            }
            return named;
        }
        return caller.principal() == null || caller.isOperator() ? null : new ParticipantName(caller.principal());
    }

    private static ProblemException notItself(Caller caller) {
        return Problem.FORBIDDEN.because("A participant may act only under its own name, and this caller is "
                + caller.name() + ": send the token or certificate that has the participant's name. Nothing was done.");
    }
}

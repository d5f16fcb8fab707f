package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Requester;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.OriginHeader;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;

/** Derives the {@link Requester} of a runtime call from the HTTP request. */
final class Requesters {

    private Requesters() {}

    static Requester of(HttpServletRequest request) {
        return of(
                request, request.getHeader(TraceParent.NAME), OriginHeader.read(request.getHeader(OriginHeader.NAME)));
    }

    /**
     * Returns the requester for one part of a request that has several.
     *
     * @param traceparent the trace context of that part
     */
    static Requester of(HttpServletRequest request, @Nullable String traceparent, @Nullable Origin origin) {
        Caller caller = Callers.of(request);
        String principal = caller.principal() == null ? Header.ANONYMOUS : caller.principal();
        return new Requester(
                principal, caller.isOperator() ? caller.name() : null, TraceParent.read(traceparent), origin);
    }

    /**
     * Returns the requester for an enlistment. A participant may enlist its own branch in a transaction that another
     * principal began.
     *
     * @throws ProblemException if the caller is only a participant and the branch belongs to another participant
     */
    static Requester forEnlistment(HttpServletRequest request, BranchSpec branch) {
        Caller caller = Callers.of(request);
        if (caller.mayActAs(branch.participant().value())) {
            return Requester.UNIDENTIFIED;
        }
        if (!caller.hasAnyRole(Role.CLIENT)) {
            throw wrongParticipant(caller);
        }
        return of(request);
    }

    /**
     * Resolves the participant that the caller acts as. A caller may act as itself, or as any participant if it has no
     * name of its own.
     *
     * @param requested the participant named in the request, if any
     * @return the participant, or null if neither the request nor the credentials name one
     * @throws ProblemException if the caller may not act as {@code requested}
     */
    static @Nullable ParticipantName participant(HttpServletRequest request, @Nullable ParticipantName requested) {
        Caller caller = Callers.of(request);
        if (requested != null) {
            if (!caller.mayActAs(requested.value())) {
                throw wrongParticipant(caller);
            }
            return requested;
        }
        return caller.principal() == null || caller.isOperator() ? null : new ParticipantName(caller.principal());
    }

    private static ProblemException wrongParticipant(Caller caller) {
        return Problem.FORBIDDEN.because("A participant may act only under its own name, and this caller is "
                + caller.name() + ": send the token or certificate that has the participant's name. Nothing was done.");
    }
}

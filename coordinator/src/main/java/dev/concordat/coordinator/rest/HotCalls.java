package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.HotCall;
import dev.concordat.coordinator.web.request.NoContent;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.CommitsRequest;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.TimedLockRequest;
import dev.concordat.protocol.TransactionLocksRequest;
import dev.concordat.protocol.internal.CallReport;
import dev.concordat.protocol.internal.TicketRequest;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpMethod;

/** Declares the most frequent requests: those sent for each transaction, or by each service every few seconds. */
@Configuration(proxyBeanMethods = false)
class HotCalls {

    private static final List<Role> LOCK_ROLES = List.of(Role.CLIENT, Role.PARTICIPANT);

    @Bean
    HotCall<CommitRequest> commitOften(TransactionController transactions) {
        return new HotCall<>("/v1/transactions/{id}/commit", Role.CLIENT, CommitRequest.class, transactions::commit);
    }

    @Bean
    HotCall<CommitsRequest> commitsOften(CommitsController commits) {
        return new HotCall<>(
                "/v1/commits", Role.CLIENT, CommitsRequest.class, (id, body, http) -> commits.commits(body, http));
    }

    @Bean
    HotCall<TicketRequest> ticketOften(TicketController tickets) {
        return new HotCall<>(
                "/v1/transactions/{id}/ticket",
                Role.PARTICIPANT,
                TicketRequest.class,
                (id, body, http) -> tickets.check(id, body));
    }

    @Bean
    HotCall<CallReport> callsOften(TicketController tickets) {
        return new HotCall<>("/v1/transactions/{id}/calls", Role.PARTICIPANT, CallReport.class, (id, body, http) -> {
            tickets.report(id, body, http);
            return new NoContent();
        });
    }

    @Bean
    HotCall<TransactionLocksRequest> transactionLocksOften(LockController locks) {
        return new HotCall<>(
                HttpMethod.PUT,
                "/v1/transactions/{id}/locks",
                null,
                LOCK_ROLES,
                TransactionLocksRequest.class,
                locks::acquireForTransaction);
    }

    @Bean
    HotCall<TimedLockRequest> lockOften(LockController locks) {
        return new HotCall<>(
                HttpMethod.PUT, "/v1/locks/{name}", null, LOCK_ROLES, TimedLockRequest.class, locks::acquire);
    }

    @Bean
    HotCall<NoContent> unlockOften(LockController locks) {
        return new HotCall<>(
                HttpMethod.DELETE,
                "/v1/locks/{name}",
                Pattern.compile("token=[0-9]+"),
                LOCK_ROLES,
                NoContent.class,
                (name, emptyBody, http) -> {
                    locks.release(name, http.getParameter("token"), http);
                    return emptyBody;
                });
    }

    @Bean
    HotCall<PollRequest> pollOften(PollController polls) {
        return new HotCall<>(
                PollRequest.PATH, Role.PARTICIPANT, PollRequest.class, (id, body, http) -> polls.poll(body, http));
    }

    @Bean
    HotCall<OutcomesRequest> outcomesOften(OutcomeController outcomes) {
        return new HotCall<>(
                "/v1/outcomes",
                Role.PARTICIPANT,
                OutcomesRequest.class,
                (id, body, http) -> outcomes.outcomes(body, false, http));
    }
}

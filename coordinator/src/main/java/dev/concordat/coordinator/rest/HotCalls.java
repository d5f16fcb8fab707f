package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.HotCall;
import dev.concordat.protocol.CommitRequest;
import dev.concordat.protocol.CommitsRequest;
import dev.concordat.protocol.OutcomesRequest;
import dev.concordat.protocol.PollRequest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Declares the most frequent requests: those sent for each transaction, or by each service every few seconds. */
@Configuration(proxyBeanMethods = false)
class HotCalls {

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
                (id, body, http) -> outcomes.outcomes(body, http));
    }
}

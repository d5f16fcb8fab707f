package dev.concordat.test.internal;

import dev.concordat.participant.autoconfigure.ConcordatProperties;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagationHosts;
import org.springframework.context.annotation.Bean;

/** Lets HTTP stubs, which send no branch header, stand in for participants. */
final class StubsConfiguration {

    @Bean
    OutgoingCalls concordatTestOutgoingCalls(ConcordatProperties properties) {
        ConcordatProperties.Propagation propagation = properties.propagation();
        return OutgoingCalls.acceptingStubs(new PropagationHosts(propagation.hosts(), propagation.excludedHosts()));
    }
}

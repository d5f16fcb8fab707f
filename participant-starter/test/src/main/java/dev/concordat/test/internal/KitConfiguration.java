package dev.concordat.test.internal;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.feature.onephase.OnePhaseCommits;
import dev.concordat.participant.internal.recovery.lifecycle.LocalDatabases;
import dev.concordat.participant.internal.transaction.initiator.OwnBranches;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;

/** Declares the kit's beans. It has no stereotype annotation, so that component scanning does not find it. */
final class KitConfiguration {

    @Bean
    @Primary
    ContextCoordinator concordatTestCoordinator(Environment environment) {
        return new ContextCoordinator(environment.getProperty("concordat.cluster-id", "concordat"));
    }

    @Bean
    DefaultTester concordatTester(ContextCoordinator contextCoordinator, ApplicationContext context) {
        if (context.getBeanNamesForType(GlobalTransactionTemplate.class, false, false).length == 0) {
            throw new IllegalStateException("@ConcordatTest needs the starter's auto-configuration, which slice tests"
                    + " do not load. Use it with @SpringBootTest, and add the Concordat starter for your Spring Boot.");
        }
        return new DefaultTester(contextCoordinator.coordinator(), context);
    }

    @Bean
    UnfinishedBranches concordatTestLeftovers(
            ContextCoordinator contextCoordinator,
            DefaultTester tester,
            ObjectProvider<ResourceRegistry> resources,
            ObjectProvider<PhaseTwo> phaseTwo,
            ObjectProvider<LocalDatabases> databases) {
        return new UnfinishedBranches(contextCoordinator.coordinator(), tester, resources, phaseTwo, databases);
    }

    /** A one-phase commit would bypass the kit's coordinator, which records transactions and injects failures. */
    @Bean
    OnePhaseCommits concordatTestOnePhaseCommits() {
        return OnePhaseCommits.disabled();
    }

    /** An initiator normally commits its own branches without waiting for an order, which would bypass a held phase two. */
    @Bean
    OwnBranches concordatTestOwnBranches() {
        return OwnBranches.NONE;
    }
}

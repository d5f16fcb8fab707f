package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.feature.onephase.OnePhaseCommits;
import dev.concordat.participant.internal.feature.onephase.OnePhasePostProcessor;
import dev.concordat.participant.internal.spring.annotation.GlobalTransactionalAdvisor;
import dev.concordat.participant.internal.spring.properties.FenceProperties;
import dev.concordat.participant.internal.spring.properties.OnePhaseProperties;
import dev.concordat.participant.internal.transaction.context.OnePhaseCommit;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.function.SingletonSupplier;

/** Configures one-phase commit. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({OnePhaseProperties.class, FenceProperties.class})
class OnePhaseConfiguration {

    @Bean
    @ConditionalOnMissingBean
    OnePhaseCommits concordatOnePhaseCommits(
            OnePhaseProperties onePhase,
            ConcordatProperties properties,
            FenceProperties fence,
            ObjectProvider<ResourceRegistry> resources) {
        if (!onePhase.onePhaseCommit()) {
            return OnePhaseCommits.disabled();
        }
        SingletonSupplier<ResourceRegistry> registry = SingletonSupplier.of(resources::getObject);
        return new OnePhaseCommits(
                new OnePhaseCommit.Timeouts(
                        properties.coordinator().decisionBudget(),
                        fence.retention().orElse(null)),
                (branch, committed) -> registry.obtain().notifyListeners(branch, committed));
    }

    @Bean
    @ConditionalOnFlag("concordat.one-phase-commit")
    static OnePhasePostProcessor concordatOnePhasePostProcessor(ObjectProvider<GlobalTransactionalAdvisor> advisor) {
        return new OnePhasePostProcessor(advisor::getObject);
    }
}

package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.SagaOperations;
import dev.concordat.participant.internal.feature.saga.DisabledSagaOperations;
import dev.concordat.participant.internal.transaction.initiator.DisabledTransactionTemplate;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/** Provides a template and saga operations while the starter is turned off, so that beans which inject them can still be created. */
@AutoConfiguration
@ConditionalOnProperty(name = "concordat.enabled", havingValue = "false")
class DisabledAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    GlobalTransactionTemplate globalTransactionTemplate() {
        return new DisabledTransactionTemplate();
    }

    @Bean
    @ConditionalOnMissingBean
    SagaOperations concordatSagaOperations() {
        return new DisabledSagaOperations();
    }
}

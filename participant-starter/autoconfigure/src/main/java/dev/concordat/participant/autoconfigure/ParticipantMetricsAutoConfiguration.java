package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.micrometer.ConversationMeters;
import dev.concordat.participant.internal.adapter.micrometer.PreparedMeters;
import dev.concordat.participant.internal.adapter.micrometer.PurgeMeters;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseEntry;
import dev.concordat.participant.internal.jdbc.purge.PurgeSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.util.function.SingletonSupplier;

/** Registers the meters for prepared-transaction slots, conversations and purges if Micrometer is present. */
@AutoConfiguration(after = ParticipantAutoConfiguration.class)
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(DataSourceRegistry.class)
class ParticipantMetricsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "concordatPreparedMeters")
    MeterBinder concordatPreparedMeters(DataSourceRegistry dataSources) {
        return new PreparedMeters(
                () -> dataSources.entries().stream().map(DatabaseEntry::checker).toList());
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatConversationMeters")
    MeterBinder concordatConversationMeters(DataSourceRegistry dataSources) {
        return new ConversationMeters(() -> dataSources.entries().stream()
                .map(entry -> entry.database().resource().held().admission())
                .toList());
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatPurgeMeters")
    MeterBinder concordatPurgeMeters(ObjectProvider<PurgeSource> sources) {
        return new PurgeMeters(SingletonSupplier.of(() -> sources.stream().toList())::obtain);
    }
}

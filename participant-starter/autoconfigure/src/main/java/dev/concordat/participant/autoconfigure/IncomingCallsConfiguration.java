package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.JdbcHolderLocator;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeatures;
import dev.concordat.participant.internal.transaction.incoming.EarlierExecutions;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.function.SingletonSupplier;

/** Configures the handling of incoming calls that the HTTP and gRPC servers share. */
@Configuration(proxyBeanMethods = false)
class IncomingCallsConfiguration {

    @Bean
    @ConditionalOnMissingBean
    static KnownHeaders concordatKnownHeaders() {
        return new KnownHeaders();
    }

    /** Lazy, because an application without a participant name does not use it. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    IncomingCalls concordatIncomingCalls(
            Identity identity,
            ConcordatProperties properties,
            ObjectProvider<DataSourceRegistry> dataSources,
            Clusters clusters,
            ObjectProvider<PhaseTwo> phaseTwo,
            ScopePolicy policy,
            TransactionFeatures features,
            KnownHeaders knownHeaders) {
        // Cached, because a bean lookup per request costs as much as the rest of the filter.
        Supplier<@Nullable DataSourceRegistry> cachedRegistry =
                SingletonSupplier.ofNullable(dataSources::getIfAvailable);
        return new IncomingCalls(
                identity.participant(),
                clusters,
                scope -> {
                    DataSourceRegistry bean = cachedRegistry.get();
                    return bean == null ? null : bean.admission().refusal(scope);
                },
                branches -> {
                    PhaseTwo bean = phaseTwo.getIfAvailable();
                    return bean == null ? Set.of() : bean.withdraw(branches);
                },
                identity.incarnation(),
                new JdbcHolderLocator(
                        identity.participant(),
                        cachedRegistry,
                        () -> clusters.anyAvailable().client()),
                features,
                policy,
                new EarlierExecutions(),
                knownHeaders);
    }
}

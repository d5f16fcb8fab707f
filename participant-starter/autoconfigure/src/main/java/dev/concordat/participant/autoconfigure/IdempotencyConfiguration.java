package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.security.SecurityContextUsers;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.idempotency.IdempotentTransactions;
import dev.concordat.participant.internal.feature.idempotency.KeyDatabase;
import dev.concordat.participant.internal.feature.idempotency.RequestUsers;
import dev.concordat.participant.internal.feature.idempotency.Users;
import dev.concordat.participant.internal.feature.json.ExactJson;
import dev.concordat.participant.internal.feature.saga.TurnClaims;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.properties.IdempotencyProperties;
import dev.concordat.participant.internal.spring.properties.OnePhaseProperties;
import dev.concordat.participant.internal.spring.properties.PurgeProperties;
import dev.concordat.protocol.internal.json.Json;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Configures idempotency keys. The database is not touched unless the application uses one. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(JdbcTemplate.class)
@EnableConfigurationProperties({IdempotencyProperties.class, PurgeProperties.class})
class IdempotencyConfiguration {

    private static final boolean SECURITY = ClassUtils.isPresent(
            "org.springframework.security.core.context.SecurityContextHolder",
            IdempotencyConfiguration.class.getClassLoader());

    private static final boolean WEB = ClassUtils.isPresent(
            "org.springframework.web.context.request.RequestContextHolder",
            IdempotencyConfiguration.class.getClassLoader());

    @Bean
    KeyDatabase concordatKeyDatabase(
            ConfigurableListableBeanFactory beans,
            Identity identity,
            ConcordatProperties properties,
            IdempotencyProperties idempotency,
            PurgeProperties purge) {
        return new KeyDatabase(
                beans,
                identity.participant(),
                idempotency.dataSource(),
                idempotency.retentionPeriod(),
                purge.participants(identity.participant()),
                properties.participant().createsSchema());
    }

    @Bean
    IdempotentTransactions concordatIdempotentTransactions(
            BeanFactory beans,
            KeyDatabase database,
            IdempotencyProperties idempotency,
            OnePhaseProperties onePhase,
            Clusters clusters) {
        Users authenticated = SECURITY ? new SecurityContextUsers(beans) : Users.NONE;
        return new IdempotentTransactions(
                database,
                new ExactJson(SingletonSupplier.of(() -> Json.ofApplication(beans))::obtain),
                WEB ? new RequestUsers(authenticated) : authenticated,
                idempotency.maxWait(),
                onePhase.onePhaseCommit(),
                TurnClaims.idleSagas(clusters));
    }
}

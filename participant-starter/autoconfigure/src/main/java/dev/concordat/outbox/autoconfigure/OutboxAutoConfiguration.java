package dev.concordat.outbox.autoconfigure;

import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.capture.ConversationMessages;
import dev.concordat.outbox.internal.capture.DirectSendPostProcessor;
import dev.concordat.outbox.internal.capture.HeldBranches;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.outbox.internal.jms.JmsPostProcessor;
import dev.concordat.outbox.internal.kafka.KafkaPostProcessor;
import dev.concordat.outbox.internal.rabbit.RabbitPostProcessor;
import dev.concordat.outbox.internal.relay.OutboxMetrics;
import dev.concordat.outbox.internal.relay.RelayHook;
import dev.concordat.outbox.internal.relay.RelaySettings;
import dev.concordat.outbox.internal.relay.Relays;
import dev.concordat.outbox.internal.rocketmq.RocketMqProducers;
import dev.concordat.outbox.internal.store.HeldRows;
import dev.concordat.outbox.internal.store.LegacyHeldRows;
import dev.concordat.outbox.internal.store.OutboxStores;
import dev.concordat.outbox.internal.stream.StreamBindings;
import dev.concordat.outbox.internal.stream.StreamCapture;
import dev.concordat.participant.autoconfigure.ConcordatProperties;
import dev.concordat.participant.internal.adapter.rocketmq.RocketMqPostProcessor;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.properties.ExcludedBeansProperties;
import dev.concordat.participant.internal.support.FinalBeans;
import dev.concordat.participant.internal.support.MemberCheck;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.spi.Enlister;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Auto-configures the outbox for the brokers whose libraries are on the class path. */
@AutoConfiguration(
        afterName = "dev.concordat.participant.autoconfigure.ParticipantAutoConfiguration",
        beforeName = "dev.concordat.participant.autoconfigure.ResourceAutoConfiguration")
@ConditionalOnProperty(
        name = {"concordat.enabled", "concordat.outbox.enabled"},
        matchIfMissing = true)
@Conditional(OutboxAutoConfiguration.OnBrokerLibrary.class)
@EnableConfigurationProperties(OutboxProperties.class)
class OutboxAutoConfiguration {

    /** Matches if the class path has a client whose sends the outbox stores or rejects. */
    static final class OnBrokerLibrary implements Condition {

        private static final List<String> CLIENTS = List.of(
                "jakarta.jms.ConnectionFactory",
                "org.apache.kafka.clients.producer.KafkaProducer",
                "org.springframework.amqp.client.AmqpClient",
                "org.springframework.amqp.rabbit.core.RabbitTemplate",
                "org.springframework.cloud.stream.binder.DefaultBinderFactory",
                RocketMqPostProcessor.PRODUCER);

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return CLIENTS.stream().anyMatch(type -> ClassUtils.isPresent(type, context.getClassLoader()));
        }
    }

    @Bean
    static BeanFactoryPostProcessor concordatOutboxMemberCheck() {
        return beans -> MemberCheck.check(MemberCheck.OUTBOX, OutboxAutoConfiguration.class.getClassLoader());
    }

    @Bean
    Channels concordatOutboxChannels() {
        return new Channels();
    }

    @Bean
    OutboxStores concordatOutboxStores(
            ObjectProvider<DataSourceRegistry> registry,
            Identity identity,
            ConcordatProperties properties,
            Channels channels,
            ObjectProvider<RelayHook> hook) {
        DataSourceRegistry databases = registry.getIfAvailable();
        ConcordatProperties.Participant participant = properties.participant();
        return new OutboxStores(
                () -> primaries(databases)
                        .map(database -> {
                            // The outbox's own table ends the schema's emptiness anyway.
                            database.ensureFence();
                            return database.phaseTwo();
                        })
                        .toList(),
                () -> primaries(databases)
                        .filter(database -> !database.isFencePostponed())
                        .map(ParticipatingDatabase::phaseTwo)
                        .toList(),
                hook.getIfAvailable(() -> RelayHook.NONE)
                        .owner(identity.participant().value()),
                participant.initializeSchema() == DatabaseInitializationMode.ALWAYS,
                () -> !channels.all().isEmpty());
    }

    private static Stream<ParticipatingDatabase> primaries(@Nullable DataSourceRegistry registry) {
        return registry == null
                ? Stream.empty()
                : registry.entries().stream().map(entry -> entry.database()).filter(database -> !database.isStandby());
    }

    @Bean
    Outbox concordatOutbox(
            ObjectProvider<OutboxStores> stores,
            ObjectProvider<Enlister> enlister,
            ObjectProvider<HeldRows> rows,
            ObjectProvider<DataSource> dataSources,
            ObjectProvider<ObservationRegistry> observations,
            BeanFactory beans,
            OutboxProperties properties) {
        return new Outbox(
                SingletonSupplier.of(() -> new HeldBranches(
                        stores.getObject(),
                        enlister::getObject,
                        rows::getObject,
                        new ConversationMessages(stores.getObject(), dataSources)))::obtain,
                SingletonSupplier.of(() -> observations.getIfUnique(() -> ObservationRegistry.NOOP))::obtain,
                ContextlessWork.lazilyFrom(beans),
                properties.maxMessageSize().toBytes());
    }

    @Bean
    @ConditionalOnBean(DataSourceRegistry.class)
    HeldRows concordatOutboxHeldRows(OutboxStores stores, Identity identity, Databases databases) {
        return new HeldRows(stores, identity.owner(), databases::isIncomplete);
    }

    @Bean
    @ConditionalOnBean(DataSourceRegistry.class)
    LegacyHeldRows concordatOutboxLegacyHeldRows(HeldRows rows) {
        return new LegacyHeldRows(rows);
    }

    @Bean
    Relays concordatOutboxRelays(
            OutboxStores stores, Channels channels, OutboxProperties properties, ObjectProvider<RelayHook> hook) {
        return new Relays(
                stores,
                channels,
                new RelaySettings(
                        properties.pollInterval(), properties.batchSize(), hook.getIfAvailable(() -> RelayHook.NONE)));
    }

    @Bean
    static DirectSendPostProcessor concordatDirectSendPostProcessor(
            ConfigurableListableBeanFactory beans, Environment environment) {
        return new DirectSendPostProcessor(
                new FinalBeans(beans, ExcludedBeansProperties.read(environment).excludedBeans()),
                ContextlessWork.lazilyFrom(beans));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.stream.binder.DefaultBinderFactory")
    static class StreamConfiguration {
        @Bean
        static StreamBindings concordatStreamBindings(BeanFactory beans) {
            return new StreamBindings(beans);
        }

        @Bean
        StreamCapture concordatStreamCapture(ListableBeanFactory beans, StreamBindings bindings) {
            return new StreamCapture(beans, bindings);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
    static class MetricsConfiguration {
        @Bean
        OutboxMetrics concordatOutboxMetrics(ObjectProvider<OutboxStores> stores, ObjectProvider<Relays> relays) {
            return new OutboxMetrics(
                    SingletonSupplier.of(stores::getObject)::obtain, SingletonSupplier.of(relays::getObject)::obtain);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.kafka.core.KafkaTemplate")
    static class KafkaConfiguration {
        @Bean
        static KafkaPostProcessor concordatKafkaPostProcessor(ListableBeanFactory beans) {
            return new KafkaPostProcessor(beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.amqp.rabbit.core.RabbitTemplate")
    static class RabbitConfiguration {
        @Bean
        static RabbitPostProcessor concordatRabbitPostProcessor(ListableBeanFactory beans) {
            return new RabbitPostProcessor(beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = {"org.springframework.jms.core.JmsTemplate", "jakarta.jms.Message"})
    static class JmsConfiguration {
        @Bean
        static JmsPostProcessor concordatJmsPostProcessor(ListableBeanFactory beans) {
            return new JmsPostProcessor(beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = RocketMqPostProcessor.PRODUCER)
    static class RocketMqConfiguration {
        @Bean
        RocketMqProducers concordatRocketMqProducers(Outbox outbox, Channels channels) {
            return new RocketMqProducers(outbox, channels);
        }
    }
}

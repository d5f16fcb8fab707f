package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.rocketmq.RocketMqPostProcessor;
import dev.concordat.participant.internal.adapter.springweb.RestClients;
import dev.concordat.participant.internal.jdbc.connection.OutsideWrites;
import dev.concordat.participant.internal.jdbc.datasource.Exclusions;
import dev.concordat.participant.internal.spring.participation.Participation;
import dev.concordat.participant.internal.spring.participation.UnsupportedParts;
import dev.concordat.participant.internal.spring.properties.ExcludedBeansProperties;
import dev.concordat.participant.internal.spring.properties.WritesOutsideProperties;
import dev.concordat.participant.internal.spring.report.ParticipationReport;
import dev.concordat.participant.internal.spring.report.UnsupportedClients;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Configures the startup report on which beans participate in global transactions, and the detection of writes outside
 * them at run time.
 */
@AutoConfiguration(after = {ConcordatAutoConfiguration.class, ParticipantAutoConfiguration.class})
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@EnableConfigurationProperties({WritesOutsideProperties.class, ExcludedBeansProperties.class})
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ParticipationAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    OutsideWrites concordatOutsideWrites(
            WritesOutsideProperties properties, BeanFactory beans, ObjectProvider<ContextlessWork> contextless) {
        return new OutsideWrites(
                properties.writesOutside(),
                ScopeConfiguration.callSites(beans),
                System::nanoTime,
                contextless.getIfAvailable(ContextlessWork::rejecting));
    }

    @Bean
    ApplicationListener<ApplicationReadyEvent> concordatOutsideWritesBegin(OutsideWrites writes) {
        return ready -> writes.onApplicationReady();
    }

    @Bean
    ParticipationReport concordatParticipationReport(
            ObjectProvider<Participation.Source> sources, Environment environment) {
        return new ParticipationReport(sources, environment);
    }

    /** Reports executors as unknown: their tasks join a transaction only if its context is propagated. */
    @Bean
    @ConditionalOnMissingBean(name = "concordatExecutorParticipation")
    Participation.Source concordatExecutorParticipation(ListableBeanFactory beans) {
        return () -> Arrays.stream(beans.getBeanNamesForType(Executor.class, false, false))
                .map(name -> new Participation(
                        "executor",
                        name,
                        Participation.Status.UNKNOWN,
                        "writes on its threads are enlisted only if the transaction context is propagated"))
                .toList();
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatOutsiders")
    Participation.Source concordatOutsiders(ListableBeanFactory beans) {
        return new UnsupportedClients(beans);
    }

    @Bean
    static UnsupportedParts concordatUnsupportedParts(
            ConfigurableListableBeanFactory beans, ExcludedBeansProperties properties, Environment environment) {
        Set<String> excluded = new HashSet<>(properties.excludedBeans());
        excluded.addAll(Exclusions.of(environment).excluded());
        return new UnsupportedParts(beans, excluded);
    }

    @Bean
    @ConditionalOnClass(name = RocketMqPostProcessor.PRODUCER)
    static RocketMqPostProcessor concordatRocketMqPostProcessor(ConfigurableListableBeanFactory beans) {
        return new RocketMqPostProcessor(beans);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({RestClient.class, RestTemplate.class})
    static class ClientConfiguration {

        @Bean
        @ConditionalOnMissingBean(name = "concordatRestClientParticipation")
        Participation.Source concordatRestClientParticipation(ConfigurableListableBeanFactory beans) {
            return () -> {
                List<Participation> found = new ArrayList<>();
                found.addAll(describeBeans(beans, RestClient.class, ClientConfiguration::interceptors));
                found.addAll(describeBeans(beans, RestTemplate.class, RestClients::interceptorsOf));
                return found;
            };
        }

        /** Reports only beans that already exist, because the report must not create any. */
        private static <C> List<Participation> describeBeans(
                ConfigurableListableBeanFactory beans,
                Class<C> type,
                Function<C, List<ClientHttpRequestInterceptor>> interceptors) {
            List<Participation> found = new ArrayList<>();
            for (String name : beans.getBeanNamesForType(type, false, false)) {
                if (type.isInstance(beans.getSingleton(name))) {
                    boolean propagates = interceptors.apply(beans.getBean(name, type)).stream()
                            .anyMatch(BranchPropagationInterceptor.class::isInstance);
                    found.add(new Participation(
                            type.getSimpleName(),
                            name,
                            propagates ? Participation.Status.PARTICIPATING : Participation.Status.UNKNOWN,
                            propagates
                                    ? "to the hosts of concordat.propagation.hosts"
                                    : "not built with Spring Boot's builder; add BranchPropagationInterceptor"));
                }
            }
            return found;
        }

        private static List<ClientHttpRequestInterceptor> interceptors(RestClient client) {
            List<ClientHttpRequestInterceptor> found = new ArrayList<>();
            var unused = client.mutate().requestInterceptors(found::addAll);
            return found;
        }
    }
}

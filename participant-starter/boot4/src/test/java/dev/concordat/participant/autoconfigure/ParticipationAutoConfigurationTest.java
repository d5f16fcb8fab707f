package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.spring.participation.Participation;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.verification.support.ClosedPort;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.StreamSupport;
import org.assertj.core.api.ListAssert;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/** Tests the participation report for the application's beans, and the listeners on its transaction managers. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ParticipationAutoConfigurationTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withPropertyValues(
                    "spring.application.name=travel",
                    "concordat.propagation.accept-unsigned=true",
                    "concordat.coordinator.urls=" + ClosedPort.URL)
            .withConfiguration(AutoConfigurations.of(
                    ConcordatAutoConfiguration.class,
                    ParticipationAutoConfiguration.class,
                    LocalTransactionsAutoConfiguration.class));

    private static ListAssert<Tuple> assertThatReport(ApplicationContext context) {
        return assertThat(context.getBeansOfType(Participation.Source.class).values().stream()
                .flatMap(source -> StreamSupport.stream(source.all().spliterator(), false))
                .map(one -> Tuple.tuple(one.name(), one.kind(), one.status()))
                .toList());
    }

    private static BranchPropagationInterceptor interceptor(ApplicationContext context) {
        return new BranchPropagationInterceptor(context.getBean(OutgoingCalls.class));
    }

    @Test
    void clientParticipatesIfItHasTheInterceptor() {
        runner.withBean("plain", RestClient.class, RestClient::create)
                .withBean("old", RestTemplate.class, RestTemplate::new)
                .run(context -> {
                    assertThatReport(context)
                            .containsExactlyInAnyOrder(
                                    Tuple.tuple("plain", "RestClient", Participation.Status.UNKNOWN),
                                    Tuple.tuple("old", "RestTemplate", Participation.Status.UNKNOWN));

                    context.getBean(RestTemplate.class).setInterceptors(List.of(interceptor(context)));
                    context.getBeanFactory()
                            .registerSingleton(
                                    "joining",
                                    RestClient.builder()
                                            .requestInterceptor(interceptor(context))
                                            .build());

                    assertThatReport(context)
                            .contains(
                                    Tuple.tuple("joining", "RestClient", Participation.Status.PARTICIPATING),
                                    Tuple.tuple("old", "RestTemplate", Participation.Status.PARTICIPATING));
                });
    }

    @Test
    void reportDoesNotCreateLazyBeans() {
        runner.withBean("late", RestClient.class, RestClient::create, definition -> definition.setLazyInit(true))
                .run(context -> assertThatReport(context).isEmpty());
    }

    @Test
    void executorIsReportedAsUnknown() {
        runner.withBean("workers", Executor.class, () -> Runnable::run)
                .run(context -> assertThatReport(context)
                        .containsExactly(Tuple.tuple("workers", "executor", Participation.Status.UNKNOWN)));
    }

    @Test
    void everyTransactionManagerGetsTheExecutionListener() {
        runner.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(new DriverManagerDataSource()))
                .run(context -> assertThat(
                                context.getBean(JdbcTransactionManager.class).getTransactionExecutionListeners())
                        .hasAtLeastOneElementOfType(LocalTransactions.class));
    }
}

package dev.concordat.verification.services.app;

import dev.concordat.verification.services.client.Calls;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Service.Setting;
import dev.concordat.verification.services.store.Store;
import dev.concordat.verification.support.WarmContexts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.scheduling.annotation.EnableAsync;

/** Assembles a Spring Boot application from the libraries that a service names. */
@EnableAutoConfiguration
@EnableAsync
@Import({
    Actions.class,
    Endpoints.class,
    Interpreter.class,
    Reservations.class,
    Threads.class,
    Threads.AsyncMethods.class
})
public class Application {

    private static final List<String> AUTO_CONFIGURATIONS =
            ImportCandidates.load(AutoConfiguration.class, null).getCandidates();

    @Bean
    JmsTemplate jmsTemplate(Surroundings surroundings) {
        return new JmsTemplate(surroundings.broker.connectionFactory());
    }

    @Bean
    AnnotatedMethods first() {
        return new AnnotatedMethods();
    }

    @Bean
    AnnotatedMethods second() {
        return new AnnotatedMethods();
    }

    public static ConfigurableApplicationContext start(
            Service service, Surroundings surroundings, DataSource dataSource, String... properties) {
        List<Class<?>> sources = new ArrayList<>(List.of(Application.class, Calls.bean(service.client())));
        sources.addAll(Store.beans(service.access()));
        if (service.client() == Client.GRPC) {
            sources.addAll(List.of(GrpcEndpoints.class, GrpcEndpoints.Handler.class));
        } else if (service.client() == Client.DUBBO) {
            sources.add(DubboEndpoints.class);
        }

        return new SpringApplicationBuilder(sources.toArray(Class<?>[]::new))
                .contextFactory(new WarmContexts())
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(Service.class, () -> service);
                    context.registerBean(Surroundings.class, () -> surroundings);
                    context.registerBean(
                            "dataSource",
                            DataSource.class,
                            () -> dataSource,
                            definition -> definition.setDestroyMethodName(""));
                })
                .properties(
                        "spring.autoconfigure.exclude=" + unusedAutoConfigurations(service),
                        "spring.jpa.open-in-view=" + (service.access() == Access.JPA_OPEN_IN_VIEW),
                        "spring.threads.virtual.enabled=" + service.has(Setting.VIRTUAL_THREADS),
                        // Plans and scripts begin their local transactions in the method's body.
                        "concordat.participant.missing-transactional=allow",
                        "concordat.one-phase-commit=" + service.has(Setting.ONE_PHASE_COMMIT),
                        "concordat.participant.snapshots=" + service.has(Setting.SNAPSHOTS))
                .properties(properties)
                .run();
    }

    /** Starts only the service's data access and {@code beans}, without the starter, a web server or a client. */
    public static ConfigurableApplicationContext startPlain(
            Service service, DataSource dataSource, JmsTemplate jms, Class<?> beans) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        String unused = AUTO_CONFIGURATIONS.stream()
                .filter(name -> !isAnyOf(name, dataAccess(service)))
                .collect(Collectors.joining(","));
        TestPropertyValues.of("spring.autoconfigure.exclude=" + unused).applyTo(context);
        context.register(Plain.class, beans);
        Store.beans(service.access()).forEach(context::register);
        context.registerBean(Service.class, () -> service);
        context.registerBean(JmsTemplate.class, () -> jms);
        context.registerBean("dataSource", DataSource.class, () -> dataSource);
        context.refresh();
        return context;
    }

    /** All libraries are on the class path, but a service configures only its own. */
    private static String unusedAutoConfigurations(Service service) {
        String used = "TaskExecution|Jackson|TomcatServletWebServer|DispatcherServlet|WebMvc|Reactor|"
                + dataAccess(service)
                + switch (service.client()) {
                    case REST_CLIENT -> "|HttpClient|ImperativeHttpClient|RestClient";
                    case WEB_CLIENT -> "|HttpClient|ReactiveHttpClient|WebClient";
                    case FEIGN, RETROFIT, GRPC, DUBBO -> "";
                };
        return AUTO_CONFIGURATIONS.stream()
                .filter(name -> !name.startsWith("dev.concordat.") && !isAnyOf(name, used))
                .collect(Collectors.joining(","));
    }

    private static String dataAccess(Service service) {
        return "Aop|Transaction|TransactionManagerCustomization|"
                + switch (service.access()) {
                    case JDBC_CLIENT, DATA_JDBC -> "DataSourceTransactionManager|JdbcTemplate|JdbcClient";
                    case JPA, JPA_OPEN_IN_VIEW -> "HibernateJpa";
                    case MYBATIS, MYBATIS_PLUS, JOOQ -> "DataSourceTransactionManager";
                };
    }

    private static boolean isAnyOf(String autoConfiguration, String names) {
        return autoConfiguration.matches("org\\.springframework\\..*\\.(" + names + ")AutoConfiguration");
    }
}

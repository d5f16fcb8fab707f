package dev.concordat.verification.benchmark.app;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.verification.benchmark.tpcc.customers.CustomersConfiguration;
import dev.concordat.verification.benchmark.tpcc.orders.OrdersConfiguration;
import dev.concordat.verification.benchmark.tpcc.stock.StockConfiguration;
import dev.concordat.verification.support.Database;
import io.seata.rm.datasource.DataSourceProxy;
import io.seata.rm.datasource.xa.DataSourceProxyXA;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpComponentsClientHttpRequestFactoryBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Runs as the service that its profile names: orders, customers or stock. Each also has accounts, for transfers. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableConfigurationProperties(Service.Setup.class)
@Import({
    LoadController.class,
    AccountController.class,
    Transfers.class,
    Ordering.class,
    OrdersConfiguration.class,
    CustomersConfiguration.class,
    StockConfiguration.class
})
public class Service {

    /** The product that a process uses. */
    public enum Mode {
        PLAIN,
        CONCORDAT,
        SEATA_AT,
        SEATA_XA,
        NARAYANA
    }

    /**
     * The settings of one process.
     *
     * @param customers the URL of that service
     * @param stock the URL of that service
     */
    @ConfigurationProperties("service")
    record Setup(
            Mode mode,
            String name,
            String directory,
            List<Database> databases,
            int poolSize,
            @DefaultValue("") String customers,
            @DefaultValue("") String stock) {}

    public static void main(String[] arguments) {
        SpringApplication.run(Service.class, arguments);
    }

    @Bean
    Product product(Setup setup, ObjectProvider<GlobalTransactionTemplate> templates)
            throws CoreEnvironmentBeanException {
        return switch (setup.mode()) {
            case PLAIN -> Runnable::run;
            case CONCORDAT -> new Concordat(SingletonSupplier.of(templates::getObject)::obtain);
            case SEATA_AT -> new Seata(setup.name(), DataSourceProxy::new);
            case SEATA_XA -> new Seata(setup.name(), DataSourceProxyXA::new);
            case NARAYANA -> new Narayana(setup.directory());
        };
    }

    @Bean
    WebMvcConfigurer interceptors(Product product) {
        return new WebMvcConfigurer() {
            @Override
            public void addInterceptors(InterceptorRegistry registry) {
                if (product instanceof HandlerInterceptor interceptor) {
                    registry.addInterceptor(interceptor).excludePathPatterns("/load/**", "/actuator/**", "/error");
                }
            }
        };
    }

    @Bean
    DataSource dataSource(Product product, Setup setup) throws SQLException {
        return product.createDataSource(setup.databases().getFirst(), setup.poolSize());
    }

    /** Transfers use no JPA. Their managers are beans, as in any application, so that the starter observes them. */
    @Bean(defaultCandidate = false)
    @Qualifier("accounts")
    JdbcTransactionManager accountTransactions(DataSource dataSource) {
        return new JdbcTransactionManager(dataSource);
    }

    @Bean(defaultCandidate = false)
    @ConditionalOnProperty("service.databases[1].url")
    DataSource second(Product product, Setup setup) throws SQLException {
        return product.createDataSource(setup.databases().get(1), setup.poolSize());
    }

    @Bean(defaultCandidate = false)
    @ConditionalOnProperty("service.databases[1].url")
    @Qualifier("accounts")
    JdbcTransactionManager secondTransactions(@Qualifier("second") DataSource second) {
        return new JdbcTransactionManager(second);
    }

    @Bean
    List<Accounts> accountsByDatabase(Product product, @Qualifier("accounts") List<JdbcTransactionManager> managers) {
        return managers.stream()
                .map(manager -> new Accounts(
                        product.localTransactions(manager),
                        new JdbcTemplate(Objects.requireNonNull(manager.getDataSource()))))
                .toList();
    }

    @Bean
    RestClient customers(RestClient.Builder builder, Product product, Setup setup) {
        return builder.baseUrl(setup.customers())
                .defaultRequest(request -> product.headers().forEach(request::header))
                .build();
    }

    @Bean
    RestClient stock(RestClient.Builder builder, Product product, Setup setup) {
        return builder.baseUrl(setup.stock())
                .defaultRequest(request -> product.headers().forEach(request::header))
                .build();
    }

    @Bean
    RestCaller restCaller(ClientHttpRequestFactoryBuilder<?> connections, Environment environment) {
        String coordinators = environment.getProperty("concordat.coordinator.urls", "");
        return new RestCaller(connections.build(), coordinators.split(",", 2)[0]);
    }

    /** With the default of five connections per service, most callers would wait. */
    @Bean
    HttpComponentsClientHttpRequestFactoryBuilder connections() {
        return ClientHttpRequestFactoryBuilder.httpComponents()
                .withConnectionManagerCustomizer(
                        manager -> manager.setMaxConnPerRoute(Load.MAX_CALLERS).setMaxConnTotal(3 * Load.MAX_CALLERS));
    }
}

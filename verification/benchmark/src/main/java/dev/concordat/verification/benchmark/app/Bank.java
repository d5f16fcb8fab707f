package dev.concordat.verification.benchmark.app;

import com.arjuna.ats.arjuna.common.CoreEnvironmentBeanException;
import dev.concordat.participant.GlobalTransactionTemplate;
import io.seata.rm.datasource.DataSourceProxy;
import io.seata.rm.datasource.xa.DataSourceProxyXA;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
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
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Runs as a service with one database, or as the caller, which has both and one for its orders. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableConfigurationProperties(Bank.Setup.class)
@Import(BankController.class)
public class Bank {

    /** The product that a process uses. */
    public enum Mode {
        PLAIN,
        CONCORDAT,
        SEATA_AT,
        SEATA_XA,
        NARAYANA
    }

    @ConfigurationProperties("bank")
    record Setup(
            Mode mode,
            String name,
            String directory,
            List<String> databases,
            List<String> users,
            @DefaultValue("") String password,
            boolean defaultPools,
            @DefaultValue List<String> services) {

        DataSource createDataSource(Product product, int index) throws SQLException {
            return product.createDataSource(databases.get(index), users.get(index), password, defaultPools);
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Bank.class, arguments);
    }

    @Bean
    Product product(Setup setup, ObjectProvider<GlobalTransactionTemplate> templates)
            throws CoreEnvironmentBeanException {
        SingletonSupplier<GlobalTransactionTemplate> template = SingletonSupplier.of(templates::getObject);
        return switch (setup.mode()) {
            case PLAIN -> Runnable::run;
            case CONCORDAT ->
                work -> template.obtain().execute(transaction -> {
                    work.run();
                    return true;
                });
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
                    registry.addInterceptor(interceptor);
                }
            }
        };
    }

    @Bean
    DataSource first(Product product, Setup setup) throws SQLException {
        return setup.createDataSource(product, 0);
    }

    @Bean
    @ConditionalOnProperty("bank.services")
    DataSource second(Product product, Setup setup) throws SQLException {
        return setup.createDataSource(product, 1);
    }

    @Bean
    @ConditionalOnProperty("bank.services")
    DataSource orders(Product product, Setup setup) throws SQLException {
        return setup.createDataSource(product, 2);
    }

    /** The managers are beans, as in any Spring Boot application, so that the starter observes their transactions. */
    @Bean
    JdbcTransactionManager firstTransactions(DataSource first) {
        return new JdbcTransactionManager(first);
    }

    @Bean
    @ConditionalOnProperty("bank.services")
    JdbcTransactionManager secondTransactions(DataSource second) {
        return new JdbcTransactionManager(second);
    }

    @Bean
    @ConditionalOnProperty("bank.services")
    JdbcTransactionManager orderTransactions(DataSource orders) {
        return new JdbcTransactionManager(orders);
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
                .withConnectionManagerCustomizer(manager ->
                        manager.setMaxConnPerRoute(Product.POOL_SIZE).setMaxConnTotal(3 * Product.POOL_SIZE));
    }
}

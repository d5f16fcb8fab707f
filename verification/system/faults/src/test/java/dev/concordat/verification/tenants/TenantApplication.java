package dev.concordat.verification.tenants;

import jakarta.servlet.Filter;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Profile;
import org.springframework.core.env.Environment;

/** A service with default pools and open-in-view. The profile chooses how it separates tenants. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import(NoteController.class)
class TenantApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(TenantApplication.class, arguments);
    }

    @Bean
    Filter tenantFilter() {
        return CurrentTenant.filter();
    }

    @Bean
    @Profile("wrapper")
    DataSource pool(Environment environment) {
        return newPool(environment, "spring.datasource.url");
    }

    @Bean
    @Primary
    @Profile("wrapper")
    DataSource wrapper(@Qualifier("pool") DataSource pool) {
        return new TenantDataSource(pool);
    }

    @Bean
    @Profile("hidden")
    DataSource hiding(Environment environment) {
        return new TenantDataSource(newPool(environment, "spring.datasource.url"));
    }

    @Bean
    @Profile("router")
    DataSource router(Environment environment) {
        Map<Object, Object> pools = new HashMap<>();
        CurrentTenant.ALL.forEach(tenant -> pools.put(tenant, newPool(environment, "tenants.url." + tenant)));
        return new TenantRouter(pools);
    }

    @Bean
    @Profile("hibernate")
    HibernatePropertiesCustomizer provider(DataSource dataSource, Environment environment) {
        return properties -> {
            properties.put(
                    "hibernate.multi_tenant_connection_provider",
                    new TenantConnections(
                            dataSource,
                            environment.getRequiredProperty("tenants.choose"),
                            environment.getRequiredProperty("tenants.reset")));
            properties.put("hibernate.tenant_identifier_resolver", new Resolver());
        };
    }

    private static DataSource newPool(Environment environment, String url) {
        return DataSourceBuilder.create()
                .url(environment.getRequiredProperty(url))
                .username(environment.getRequiredProperty("spring.datasource.username"))
                .password(environment.getRequiredProperty("spring.datasource.password"))
                .build();
    }

    private static final class Resolver implements CurrentTenantIdentifierResolver<String> {

        @Override
        public String resolveCurrentTenantIdentifier() {
            return CurrentTenant.get();
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }
}

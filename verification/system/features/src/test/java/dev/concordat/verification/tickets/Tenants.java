package dev.concordat.verification.tickets;

import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Map;
import java.util.Optional;
import org.hibernate.cfg.MultiTenancySettings;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.springframework.boot.hibernate.autoconfigure.HibernatePropertiesCustomizer;
import org.springframework.boot.restclient.RestClientCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Keeps the request's tenant in a thread local, and passes it to Hibernate and to called services. */
@Configuration(proxyBeanMethods = false)
public class Tenants {

    public static final String HEADER = "X-Tenant";

    private static final ThreadLocal<String> CURRENT = ThreadLocal.withInitial(() -> "none");

    public static String current() {
        return CURRENT.get();
    }

    /** Returns the Hibernate properties that select the current tenant. */
    public static Map<String, Object> hibernateProperties() {
        return Map.of(MultiTenancySettings.MULTI_TENANT_IDENTIFIER_RESOLVER, new Resolver());
    }

    @Bean
    HibernatePropertiesCustomizer tenantResolver() {
        return properties -> properties.putAll(hibernateProperties());
    }

    @Bean
    Filter tenantFilter() {
        return (request, response, chain) -> {
            Optional.ofNullable(((HttpServletRequest) request).getHeader(HEADER))
                    .ifPresent(CURRENT::set);
            try {
                chain.doFilter(request, response);
            } finally {
                CURRENT.remove();
            }
        };
    }

    @Bean
    RestClientCustomizer tenantHeader() {
        return builder ->
                builder.requestInitializer(request -> request.getHeaders().set(HEADER, current()));
    }

    private static final class Resolver implements CurrentTenantIdentifierResolver<String> {

        @Override
        public String resolveCurrentTenantIdentifier() {
            return current();
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }
}

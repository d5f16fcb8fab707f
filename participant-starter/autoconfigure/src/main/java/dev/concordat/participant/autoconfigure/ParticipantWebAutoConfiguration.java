package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.servlet.AuthenticationBoundary;
import dev.concordat.participant.internal.adapter.servlet.BranchContextFilter;
import dev.concordat.participant.internal.adapter.servlet.ConnectionDrainFilter;
import dev.concordat.participant.internal.adapter.servlet.ExceptionStatusResolver;
import dev.concordat.participant.internal.adapter.servlet.NoParticipantFilter;
import dev.concordat.participant.internal.adapter.servlet.RefusalFilter;
import dev.concordat.participant.internal.adapter.servlet.RefusalResolver;
import dev.concordat.participant.internal.adapter.servlet.RequestOriginFilter;
import dev.concordat.participant.internal.adapter.servlet.SnapshotVaryFilter;
import dev.concordat.participant.internal.adapter.servlet.StatusCheckFilter;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.properties.ForwardingProperties;
import dev.concordat.participant.internal.spring.properties.SignatureProperties;
import dev.concordat.participant.internal.spring.settings.ClientBundle;
import dev.concordat.participant.internal.spring.settings.TrainingRun;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.incoming.CallerConnections;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.internal.transaction.incoming.TicketCalls;
import dev.concordat.protocol.internal.TlsSource;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.web.servlet.DispatcherServlet;

/** Auto-configures the filters of a servlet application. */
@Import(IncomingCallsConfiguration.class)
@AutoConfiguration(after = {ParticipantAutoConfiguration.class, ResourceAutoConfiguration.class})
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass({DispatcherServlet.class, FilterRegistrationBean.class})
@EnableConfigurationProperties(ForwardingProperties.class)
class ParticipantWebAutoConfiguration {

    /**
     * Before all filters that may send a response themselves, but after Boot's observation and character encoding
     * filters.
     */
    static final int FILTER_ORDER = Ordered.HIGHEST_PRECEDENCE + 10;

    private static final String SPRING_SECURITY = "org.springframework.security.core.Authentication";
    private static final int DEFAULT_SECURITY_ORDER = -100;

    @Bean
    @ConditionalOnMissingBean(name = "concordatBranchContextFilter")
    FilterRegistrationBean<? extends Filter> concordatBranchContextFilter(
            Identity identity,
            ObjectProvider<IncomingCalls> calls,
            ObjectProvider<Clusters> clusters,
            Environment environment,
            ForwardingProperties forwarding,
            ObjectProvider<SslBundles> bundles) {
        if (identity.missingSetting() != null) {
            return registration(new NoParticipantFilter(), FILTER_ORDER);
        }
        String bundle = forwarding.sslBundle();
        TlsSource tls = bundle == null || bundle.isBlank() || TrainingRun.isActive()
                ? null
                : ClientBundle.open(bundles.getIfAvailable(), bundle, "concordat.participant.forwarding.ssl-bundle");
        TicketCalls tickets = new TicketCalls(
                identity.participant(),
                clusters.getObject(),
                SignatureProperties.read(environment).acceptTickets());
        return registration(new BranchContextFilter(calls.getObject(), tickets, tls), FILTER_ORDER);
    }

    /** Runs first, because any filter may select a tenant by the host, or check the client's address. */
    @Bean
    @ConditionalOnMissingBean(name = "concordatRequestOriginFilter")
    FilterRegistrationBean<RequestOriginFilter> concordatRequestOriginFilter(Signatures signatures) {
        FilterRegistrationBean<RequestOriginFilter> registration =
                new FirstRegistration<>(new RequestOriginFilter(signatures));
        registration.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.ASYNC, DispatcherType.ERROR);
        registration.setEnabled(signatures.isEnabled());
        return registration;
    }

    /** Runs first and for error pages, because those can replace the status of a failed call. */
    @Bean
    @ConditionalOnMissingBean(name = "concordatStatusCheckFilter")
    FilterRegistrationBean<StatusCheckFilter> concordatStatusCheckFilter() {
        FilterRegistrationBean<StatusCheckFilter> registration = new FirstRegistration<>(new StatusCheckFilter());
        registration.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.ASYNC, DispatcherType.ERROR);
        return registration;
    }

    /** Runs first, because a connection must also be closed if another filter sends the response. */
    @Bean
    @ConditionalOnBean(CallerConnections.class)
    @ConditionalOnMissingBean(name = "concordatConnectionDrainFilter")
    FilterRegistrationBean<ConnectionDrainFilter> concordatConnectionDrainFilter(CallerConnections connections) {
        FilterRegistrationBean<ConnectionDrainFilter> registration =
                new FirstRegistration<>(new ConnectionDrainFilter(connections));
        registration.setDispatcherTypes(DispatcherType.REQUEST);
        return registration;
    }

    /** Runs inside the branch context filter, so that the response to a refusal gets the branch list header. */
    @Bean
    @ConditionalOnMissingBean(name = "concordatRefusalFilter")
    FilterRegistrationBean<RefusalFilter> concordatRefusalFilter() {
        return registration(new RefusalFilter(), FILTER_ORDER + 1);
    }

    @Bean
    @ConditionalOnFlag("concordat.participant.snapshots")
    @ConditionalOnMissingBean(name = "concordatSnapshotVaryFilter")
    FilterRegistrationBean<SnapshotVaryFilter> concordatSnapshotVaryFilter() {
        return registration(new SnapshotVaryFilter(), FILTER_ORDER + 1);
    }

    @Bean
    @ConditionalOnClass(name = SPRING_SECURITY)
    @ConditionalOnMissingBean(name = "concordatAuthenticationStartFilter")
    FilterRegistrationBean<AuthenticationBoundary> concordatAuthenticationStartFilter(Environment environment) {
        return registration(AuthenticationBoundary.START, Math.max(securityOrder(environment), FILTER_ORDER) - 1);
    }

    @Bean
    @ConditionalOnClass(name = SPRING_SECURITY)
    @ConditionalOnMissingBean(name = "concordatAuthenticationEndFilter")
    FilterRegistrationBean<AuthenticationBoundary> concordatAuthenticationEndFilter(Environment environment) {
        int order = Math.max(securityOrder(environment), FILTER_ORDER);
        return registration(AuthenticationBoundary.END, order == Ordered.LOWEST_PRECEDENCE ? order : order + 1);
    }

    private static int securityOrder(Environment environment) {
        return environment.getProperty("spring.security.filter.order", Integer.class, DEFAULT_SECURITY_ORDER);
    }

    @Bean
    @ConditionalOnMissingBean
    RefusalResolver concordatRefusalResolver() {
        return new RefusalResolver();
    }

    @Bean
    @ConditionalOnMissingBean
    ExceptionStatusResolver.Registration concordatExceptionStatuses() {
        return new ExceptionStatusResolver.Registration();
    }

    /** Also precedes the application's filters of the highest precedence. */
    private static final class FirstRegistration<T extends Filter> extends FilterRegistrationBean<T>
            implements PriorityOrdered {
        FirstRegistration(T filter) {
            super(filter);
            setOrder(HIGHEST_PRECEDENCE);
        }
    }

    private static <T extends Filter> FilterRegistrationBean<T> registration(T filter, int order) {
        FilterRegistrationBean<T> registration = new FilterRegistrationBean<>(filter);
        registration.setOrder(order);
        registration.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.FORWARD, DispatcherType.ASYNC);
        return registration;
    }
}

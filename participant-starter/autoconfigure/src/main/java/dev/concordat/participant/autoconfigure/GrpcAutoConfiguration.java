package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.grpc.ChannelBeanPostProcessor;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.propagation.GrpcClientPropagation;
import dev.concordat.participant.propagation.GrpcServerPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import io.grpc.Channel;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.client.GlobalClientInterceptor;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.util.function.SingletonSupplier;

/**
 * Auto-configures gRPC channels and services. The JVM ignores Spring gRPC's annotations if that library is absent. The
 * interceptors are fallbacks, so that an application can still inject its own by their interfaces.
 */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnClass(Channel.class)
@Import(IncomingCallsConfiguration.class)
class GrpcAutoConfiguration {

    @Bean
    @Fallback
    @GlobalClientInterceptor
    @ConditionalOnMissingBean
    GrpcClientPropagation concordatGrpcClientPropagation(OutgoingCalls calls) {
        return new GrpcClientPropagation(calls);
    }

    @Bean
    @Fallback
    @GlobalServerInterceptor
    @ConditionalOnMissingBean
    GrpcServerPropagation concordatGrpcServerPropagation(Identity identity, ObjectProvider<IncomingCalls> calls) {
        return new GrpcServerPropagation(
                SingletonSupplier.of(() -> identity.missingSetting() == null
                        ? Optional.of(calls.getObject())
                        : Optional.<IncomingCalls>empty())::obtain);
    }

    @Bean
    @ConditionalOnMissingBean
    static ChannelBeanPostProcessor concordatChannelBeans(ObjectProvider<GrpcClientPropagation> propagation) {
        return new ChannelBeanPostProcessor(propagation::getObject);
    }
}

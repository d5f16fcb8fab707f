package dev.concordat.participant.internal.propagation;

import dev.concordat.participant.propagation.GrpcClientPropagation;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import java.lang.reflect.Modifier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;

/**
 * Adds propagation to the channel beans that gRPC has built. An application's own channel class is left unchanged,
 * because it may be injected by that type.
 */
public record ChannelBeanPostProcessor(Supplier<GrpcClientPropagation> propagation)
        implements BeanPostProcessor, PriorityOrdered {

    private static final Logger LOG = LoggerFactory.getLogger(ChannelBeanPostProcessor.class);

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof Channel channel) || bean instanceof InterceptedChannel || AopUtils.isAopProxy(bean)) {
            return bean;
        }
        if (!bean.getClass().getName().startsWith("io.grpc.")
                || Modifier.isPublic(bean.getClass().getModifiers())) {
            LOG.warn(
                    "A custom gRPC channel propagates global transactions only if it uses GrpcClientPropagation, bean={}",
                    name);
            return bean;
        }
        Channel intercepted = ClientInterceptors.intercept(channel, propagation.get());
        return channel instanceof ManagedChannel managed ? new InterceptedChannel(managed, intercepted) : intercepted;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}

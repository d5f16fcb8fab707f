package dev.concordat.participant.internal.adapter.grpc;

import dev.concordat.participant.propagation.GrpcClientPropagation;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;

/**
 * Adds propagation to the channel beans that gRPC has built. An application's own channel class is left unchanged,
 * because it may be injected by that type. It is rejected unless it propagates.
 */
public final class ChannelBeanPostProcessor implements BeanPostProcessor, PriorityOrdered {

    private final Supplier<GrpcClientPropagation> propagation;

    public ChannelBeanPostProcessor(Supplier<GrpcClientPropagation> propagation) {

        this.propagation = propagation;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof Channel channel) || bean instanceof InterceptedChannel || AopUtils.isAopProxy(bean)) {
            return bean;
        }
        if (!bean.getClass().getName().startsWith("io.grpc.")
                || Modifier.isPublic(bean.getClass().getModifiers())) {
            if (!propagates(channel)) {
                throw new IllegalStateException(
                        "The bean '" + name + "' is rejected, because its"
                                + " calls do not carry a global transaction. Add the GrpcClientPropagation bean to the channel");
            }
            return bean;
        }
        Channel intercepted = ClientInterceptors.intercept(channel, propagation.get());
        return channel instanceof ManagedChannel managed ? new InterceptedChannel(managed, intercepted) : intercepted;
    }

    /** Creates a call without starting it. A mock returns none. */
    private static boolean propagates(Channel channel) {
        MethodDescriptor.Marshaller<InputStream> raw = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(InputStream value) {
                return value;
            }

            @Override
            public InputStream parse(InputStream stream) {
                return stream;
            }
        };
        MethodDescriptor<InputStream, InputStream> method = MethodDescriptor.newBuilder(raw, raw)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("concordat/Probe")
                .build();
        AtomicBoolean seen = new AtomicBoolean();
        return channel.newCall(method, CallOptions.DEFAULT.withOption(GrpcMapping.PROBE, seen)) == null || seen.get();
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}

package dev.concordat.outbox.internal.stream;

import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.outbox.internal.capture.TemplatePostProcessor;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.function.context.FunctionCatalog;
import org.springframework.cloud.stream.binding.BindingService;
import org.springframework.cloud.stream.function.BindableFunctionProxyFactory;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.ChannelInterceptor;
import org.springframework.messaging.support.InterceptableChannel;

/**
 * Rejects the sends of a global transaction to the output bindings whose messages the outbox cannot store, and those of a task
 * without a context. All other sends work. Thread-safe.
 */
public final class StreamBindings implements BeanPostProcessor {

    /** Set if the outbox has captured the binding that this thread is creating. */
    private final ThreadLocal<@Nullable Boolean> captured = new ThreadLocal<>();

    /** A binding that is retried later, on another thread, is not known to be captured. It is trusted if all others are. */
    private volatile boolean anyBypasses;

    /** How many input bindings are passing a message to their functions on this thread. */
    private final ThreadLocal<Integer> deliveries = ThreadLocal.withInitial(() -> 0);

    private final Supplier<ContextlessWork> contextless;
    private final BeanFactory beans;
    private final ReactiveOutputs reactiveOutputs;

    /** Creates the post-processor. */
    public StreamBindings(BeanFactory beans) {
        this.beans = beans;
        this.contextless = ContextlessWork.lazilyFrom(beans);
        this.reactiveOutputs = new ReactiveOutputs(contextless);
    }

    void onCaptured() {
        captured.set(true);
    }

    void onBypass() {
        anyBypasses = true;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof BindableFunctionProxyFactory function && function.isFunctionExist()) {
            reactiveOutputs.register(function, beans.getBean(FunctionCatalog.class));
        }
        return bean instanceof BindingService ? TemplatePostProcessor.proxy(bean, this::intercept) : bean;
    }

    private @Nullable Object intercept(MethodInvocation call) throws Throwable {
        String method = call.getMethod().getName();
        if (method.equals("bindConsumer") && call.getArguments()[0] instanceof InterceptableChannel input) {
            input.addInterceptor(0, new DeliveryCounter());
        }
        if (!method.equals("bindProducer") || !(call.getArguments()[0] instanceof InterceptableChannel output)) {
            return call.proceed();
        }
        captured.remove();
        Object binding = call.proceed();
        if (captured.get() == null) {
            output.addInterceptor(0, new Rejection());
        }
        String name = call.getArguments()[1] instanceof String given ? given : "";
        output.addInterceptor(0, reactiveOutputs.interceptor(name));
        return binding;
    }

    private final class DeliveryCounter implements ChannelInterceptor {

        @Override
        public Message<?> preSend(Message<?> message, MessageChannel channel) {
            deliveries.set(deliveries.get() + 1);
            return message;
        }

        @Override
        public void afterSendCompletion(
                Message<?> message, MessageChannel channel, boolean sent, @Nullable Exception failure) {
            deliveries.set(deliveries.get() - 1);
        }
    }

    private final class Rejection implements ChannelInterceptor {

        @Override
        public Message<?> preSend(Message<?> message, MessageChannel channel) {
            if (!anyBypasses) {
                return message;
            }
            if (BranchScope.current().isPresent()) {
                throw Outbox.refusal(
                        "the send to " + channel + " is rejected, because it would bypass the outbox. Use the"
                                + " Kafka or RabbitMQ (AMQP) binder without StreamBridge.setAsync, or give up atomicity by sending"
                                + " in another bean's method with @GlobalTransactional(propagation = NOT_SUPPORTED)");
            }
            // A function's output is sent on its binder's thread, which may belong to a JDK pool.
            if (deliveries.get() == 0) {
                contextless.get().checkDirectSend("a message");
            }
            return message;
        }
    }
}

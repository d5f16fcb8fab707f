package dev.concordat.participant.internal.adapter.rocketmq;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.UndeclaredExceptions;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;

/**
 * Replaces the producer of each {@code RocketMQTemplate} bean with a proxy, and also each producer bean. It needs only the
 * template's public {@code producer} property, so RocketMQ's classes are known by name.
 */
public final class RocketMqPostProcessor implements BeanPostProcessor, PriorityOrdered, SmartLifecycle {

    public static final String PRODUCER = "org.apache.rocketmq.client.producer.DefaultMQProducer";
    private static final String TEMPLATE = "org.apache.rocketmq.spring.core.RocketMQTemplate";

    private final ConfigurableListableBeanFactory beans;
    private final Class<?> producerType;
    private final @Nullable Class<?> templateType;
    private final Map<String, Object> withoutProducer = new ConcurrentHashMap<>();
    private volatile boolean running;

    public RocketMqPostProcessor(ConfigurableListableBeanFactory beans) {
        ClassLoader loader = beans.getBeanClassLoader();
        this.beans = beans;
        this.producerType = ClassUtils.resolveClassName(PRODUCER, loader);
        this.templateType =
                ClassUtils.isPresent(TEMPLATE, loader) ? ClassUtils.resolveClassName(TEMPLATE, loader) : null;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ScopedObject) {
            // Each of its targets is post-processed.
            return bean;
        }
        boolean isProducer = producerType.isInstance(bean);
        if (!(isProducer || (templateType != null && templateType.isInstance(bean)))
                || capture().isEmpty()) {
            return bean;
        }
        if (isProducer) {
            return withCheck(ProducerProxy.unwrap(bean), name);
        }
        replaceProducer(bean, name);
        return TransparentProxy.canExtend(ClassUtils.getUserClass(bean)) ? interceptSetter(bean, name) : bean;
    }

    /** The producer of an {@code @ExtRocketMQTemplateConfiguration}, for example, is set after post-processing. */
    private Object interceptSetter(Object template, String name) {
        MethodInterceptor advice = call -> {
            @Nullable Object[] arguments = call.getArguments();
            Object producer =
                    call.getMethod().getName().equals("setProducer") && arguments.length == 1 ? arguments[0] : null;
            if (producer != null && producerType.isInstance(producer)) {
                arguments[0] = proxyFor(name, producer);
            }
            return call.proceed();
        };
        return TransparentProxy.ofClass(template, advice, UndeclaredExceptions::record);
    }

    private void replaceProducer(Object template, String name) {
        BeanWrapper properties = new BeanWrapperImpl(template);
        Object producer = properties.getPropertyValue("producer");
        if (producer != null) {
            properties.setPropertyValue("producer", proxyFor(name, producer));
        } else {
            withoutProducer.put(name, template);
        }
    }

    private Object proxyFor(String template, Object given) {
        Object producer = ProducerProxy.unwrap(given);
        if (!TransparentProxy.canExtend(ClassUtils.getUserClass(producer))) {
            throw new InvalidSettingException(
                    "The outbox cannot store the messages of the RocketMQTemplate '" + template + "', because "
                            + producer.getClass().getName() + " is final or has a final method.",
                    "Remove the final modifiers.");
        }
        return ProducerProxy.create(producer, capture().orElseThrow().register(template, producer));
    }

    private Object withCheck(Object producer, String name) {
        if (TransparentProxy.canExtend(ClassUtils.getUserClass(producer))) {
            return ProducerProxy.create(producer, new DirectSendCheck(name, ContextlessWork.lazilyFrom(beans)));
        }
        throw new InvalidSettingException(
                "The RocketMQ producer '" + name + "' would publish even if a global transaction aborts, because "
                        + producer.getClass().getName() + " is final or has a final method.",
                "Remove the final modifiers.");
    }

    /** Returns empty if the outbox is turned off. */
    private Optional<ProducerCapture> capture() {
        return Optional.ofNullable(beans.getBeanProvider(ProducerCapture.class).getIfAvailable());
    }

    /**
     * Covers the producers that were set during startup without passing a template's proxy. It also creates lazy templates,
     * because stored messages may be waiting for them.
     */
    @Override
    public void start() {
        if (templateType != null && capture().isPresent()) {
            beans.getBeansOfType(templateType, false, true);
        }
        withoutProducer.forEach((name, template) -> replaceProducer(template, name));
        withoutProducer.clear();
        running = true;
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Its priority also covers the templates that other post-processors depend on. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    /** Starts before relays, listeners and web servers. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }
}

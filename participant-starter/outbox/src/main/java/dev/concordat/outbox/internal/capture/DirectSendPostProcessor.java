package dev.concordat.outbox.internal.capture;

import dev.concordat.participant.internal.support.FinalBeans;
import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ClassUtils;

/** Makes the beans through which messages can bypass the outbox check their sends with {@link DirectSends}. */
public final class DirectSendPostProcessor implements BeanPostProcessor {

    /** The methods to watch, by the name of their type, because all these libraries are optional. */
    private static final Map<String, Pattern> WATCHED = Map.of(
            "jakarta.jms.ConnectionFactory", Pattern.compile("create\\w*(Connection|Context)"),
            "org.apache.kafka.clients.producer.KafkaProducer", Pattern.compile("send"),
            "org.springframework.amqp.client.AmqpClient", Pattern.compile("send|sendToDefault"),
            "org.springframework.rabbit.stream.producer.RabbitStreamTemplate", Pattern.compile("send|convertAndSend"));

    private static final Pattern LIBRARY = Pattern.compile(
            "(org\\.(springframework|apache|messaginghub)|com\\.(rabbitmq|ibm|solacesystems|azure|amazon|tibco)|oracle)\\..*");

    private static final int HIDDEN = Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC;

    private final Map<Class<?>, Pattern> watchedTypes = new HashMap<>();
    private final FinalBeans finalBeans;
    private final Supplier<ContextlessWork> contextless;

    /** Creates a post-processor for the libraries on the class path. */
    public DirectSendPostProcessor(FinalBeans finalBeans, Supplier<ContextlessWork> contextless) {
        this.finalBeans = finalBeans;
        this.contextless = contextless;
        WATCHED.forEach((type, methods) -> {
            if (ClassUtils.isPresent(type, null)) {
                watchedTypes.put(ClassUtils.resolveClassName(type, null), methods);
            }
        });
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        for (Map.Entry<Class<?>, Pattern> watched : watchedTypes.entrySet()) {
            if (watched.getKey().isInstance(bean) && !exposesFields(bean.getClass())) {
                MethodInterceptor advice =
                        rejectSends(watched.getKey(), watched.getValue(), new DirectSends(name, contextless));
                return AopUtils.isCglibProxy(bean) || TransparentProxy.canExtend(bean.getClass())
                        ? TemplatePostProcessor.proxy(bean, advice)
                        : finalBeans.advise(bean, name, advice, "its messages could be sent before the decision");
            }
        }
        return bean;
    }

    /** Also watches the steps of a fluent API, which an application may create before the transaction. */
    private static MethodInterceptor rejectSends(Class<?> client, Pattern methods, DirectSends sends) {
        return call -> {
            String method = call.getMethod().getName();
            if (methods.matcher(method).matches()) {
                if (method.startsWith("create")) {
                    sends.checkConnection();
                } else {
                    sends.checkSend();
                }
            }
            Object result = call.proceed();
            Class<?> step = call.getMethod().getReturnType();
            if (result == null || !step.isInterface() || step.getNestHost() != client) {
                return result;
            }
            ProxyFactory proxy = new ProxyFactory(result);
            proxy.addAdvice(rejectSends(client, methods, sends));
            return proxy.getProxy(step.getClassLoader());
        };
    }

    /** A proxy has empty fields, which an application that wrote the class may read. */
    private static boolean exposesFields(Class<?> type) {
        return !LIBRARY.matcher(type.getName()).matches()
                && (type.getEnclosingClass() != null
                        || Stream.of(type.getDeclaredFields()).anyMatch(field -> (field.getModifiers() & HIDDEN) == 0));
    }
}

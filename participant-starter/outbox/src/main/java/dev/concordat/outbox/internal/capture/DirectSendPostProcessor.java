package dev.concordat.outbox.internal.capture;

import dev.concordat.participant.internal.support.TransparentProxy;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ClassUtils;

/** Makes the beans through which messages can bypass the outbox reject a send inside a global transaction. */
public final class DirectSendPostProcessor implements BeanPostProcessor {

    /** The methods to watch, by the name of their type, because all these libraries are optional. */
    private static final Map<String, Pattern> WATCHED = Map.of(
            "jakarta.jms.ConnectionFactory", Pattern.compile("create\\w*(Connection|Context)"),
            "org.apache.kafka.clients.producer.KafkaProducer", Pattern.compile("send"),
            "org.springframework.rabbit.stream.producer.RabbitStreamTemplate", Pattern.compile("send|convertAndSend"));

    private static final Pattern LIBRARY =
            Pattern.compile("(org\\.(springframework|apache|messaginghub)|com\\.rabbitmq)\\..*");

    private final Map<Class<?>, Pattern> watchedTypes = new HashMap<>();

    /** Creates a post-processor for the libraries on the class path. */
    public DirectSendPostProcessor() {
        WATCHED.forEach((type, methods) -> {
            if (ClassUtils.isPresent(type, null)) {
                watchedTypes.put(ClassUtils.resolveClassName(type, null), methods);
            }
        });
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        for (Map.Entry<Class<?>, Pattern> watched : watchedTypes.entrySet()) {
            if (watched.getKey().isInstance(bean) && isProxyable(bean.getClass())) {
                DirectSends sends = new DirectSends(name);
                return TemplatePostProcessor.proxy(bean, call -> {
                    if (watched.getValue().matcher(call.getMethod().getName()).matches()) {
                        sends.rejectInTransaction();
                    }
                    return call.proceed();
                });
            }
        }
        return bean;
    }

    /** A proxy has empty fields, which an application that wrote the class may read. */
    private static boolean isProxyable(Class<?> type) {
        return LIBRARY.matcher(type.getName()).matches() && TransparentProxy.canExtend(type);
    }
}

package dev.concordat.outbox.internal.rabbit;

import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.capture.DirectSends;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.outbox.internal.capture.TemplatePostProcessor;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import org.springframework.amqp.rabbit.AsyncRabbitTemplate;
import org.springframework.amqp.rabbit.connection.AbstractConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ListableBeanFactory;

/** Adds the outbox to every {@code RabbitTemplate} bean. */
public final class RabbitPostProcessor extends TemplatePostProcessor<RabbitTemplate> {

    /** Creates a post-processor. */
    public RabbitPostProcessor(ListableBeanFactory beans) {
        super(RabbitTemplate.class, beans);
    }

    @Override
    protected RabbitTemplate capture(RabbitTemplate template, String name) {
        String channel = "rabbit:" + name;
        RabbitTemplate capturing = RabbitCapture.proxy(template, channel, beans.getBean(Outbox.class));
        beans.getBean(Channels.class).add(new RabbitChannel(channel, capturing));
        return capturing;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof AbstractConnectionFactory factory) {
            DirectPublishListener.install(factory, new DirectSends(name, ContextlessWork.lazilyFrom(beans)));
        }
        return bean instanceof AsyncRabbitTemplate async
                ? rejectRequests(async)
                : super.postProcessAfterInitialization(bean, name);
    }

    /** Rejects a request with direct reply-to before it has reserved a consumer, which a failed send would leak. */
    private AsyncRabbitTemplate rejectRequests(AsyncRabbitTemplate async) {
        if (RabbitMember.DIRECT_REPLIES.get(async) == null || !AopUtils.isAopProxy(async.getRabbitTemplate())) {
            return async;
        }
        return proxy(async, call -> {
            String method = call.getMethod().getName();
            if (method.contains("AndReceive") && beans.getBean(Outbox.class).applies()) {
                throw Outbox.unsupported("AsyncRabbitTemplate." + method);
            }
            return call.proceed();
        });
    }
}

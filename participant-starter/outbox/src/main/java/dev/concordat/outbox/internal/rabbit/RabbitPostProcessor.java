package dev.concordat.outbox.internal.rabbit;

import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.outbox.internal.capture.TemplatePostProcessor;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.ListableBeanFactory;

/** Adds the outbox to every {@code RabbitTemplate} bean. */
public final class RabbitPostProcessor extends TemplatePostProcessor<RabbitTemplate> {

    private final ListableBeanFactory beans;

    /** Creates a post-processor. */
    public RabbitPostProcessor(ListableBeanFactory beans) {
        super(RabbitTemplate.class, beans);
        this.beans = beans;
    }

    @Override
    protected MethodInterceptor capture(RabbitTemplate template, String name) {
        RabbitChannel channel = new RabbitChannel("rabbit:" + name, template);
        beans.getBean(Channels.class).add(channel);
        return new RabbitCapture(template, channel.name(), beans.getBean(Outbox.class));
    }
}

package dev.concordat.outbox.internal.jms;

import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.outbox.internal.capture.TemplatePostProcessor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jms.core.JmsTemplate;

/** Adds the outbox to every {@code JmsTemplate} bean. */
public final class JmsPostProcessor extends TemplatePostProcessor<JmsTemplate> {

    /** Creates a post-processor. */
    public JmsPostProcessor(ListableBeanFactory beans) {
        super(JmsTemplate.class, beans);
    }

    @Override
    protected JmsTemplate capture(JmsTemplate template, String name) {
        JmsChannel channel = new JmsChannel("jms:" + name, template);
        beans.getBean(Channels.class).add(channel);
        return proxy(
                template,
                new JmsCapture(template, new StoringConnections(channel.name(), beans.getBean(Outbox.class))));
    }
}

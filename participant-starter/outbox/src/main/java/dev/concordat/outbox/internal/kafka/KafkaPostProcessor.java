package dev.concordat.outbox.internal.kafka;

import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.capture.Outbox;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.core.ProducerPostProcessor;
import org.springframework.kafka.core.RoutingKafkaTemplate;

/** Adds the outbox to the producers of every factory that is a bean or belongs to a template bean. */
public final class KafkaPostProcessor implements BeanPostProcessor, SmartInitializingSingleton {

    private final ListableBeanFactory beans;

    /** Creates a post-processor. */
    public KafkaPostProcessor(ListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ProducerFactory<?, ?> factory) {
            capture(factory, name);
        } else if (bean instanceof KafkaTemplate<?, ?> template && !(bean instanceof RoutingKafkaTemplate)) {
            capture(template.getProducerFactory(), name);
        }
        return bean;
    }

    private <K, V> void capture(ProducerFactory<K, V> factory, String name) {
        List<ProducerPostProcessor<K, V>> others = new ArrayList<>(factory.getPostProcessors());
        if (others.stream().anyMatch(other -> other instanceof KafkaCapture<K, V> own && own.belongsTo(factory))) {
            return;
        }
        KafkaChannel channel = new KafkaChannel("kafka:" + name, factory::getConfigurationProperties);
        // The capture comes first, because it needs the client's own producer. A copied factory has inherited
        // another's.
        others.forEach(factory::removePostProcessor);
        factory.addPostProcessor(new KafkaCapture<>(factory, channel.name(), beans.getBean(Outbox.class)));
        others.stream().filter(other -> !(other instanceof KafkaCapture)).forEach(factory::addPostProcessor);
        beans.getBean(Channels.class).add(channel);
    }

    /** Creates lazy beans too, because stored messages may be waiting for their channels. */
    @Override
    public void afterSingletonsInstantiated() {
        beans.getBeansOfType(ProducerFactory.class, false, true);
        beans.getBeansOfType(KafkaTemplate.class, false, true);
    }
}

package dev.concordat.verification.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.concordat.participant.GlobalTransactional;
import java.util.List;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.spring.annotation.ExtRocketMQTemplateConfiguration;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.apache.rocketmq.spring.support.RocketMQMessageConverter;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.transaction.annotation.Transactional;

/** An application with each way to declare a template, and the listener of the manual. */
@SpringBootConfiguration
@EnableAutoConfiguration
@Import({Orders.ExtTemplate.class, Orders.FinalTemplate.class, Orders.Shipping.class, Orders.HalfMessages.class})
class Orders {

    @Bean
    @Lazy
    RocketMQTemplate lazyTemplate(RocketMQMessageConverter converter) {
        RocketMQTemplate template = new RocketMQTemplate();
        template.setMessageConverter(converter.getMessageConverter());
        template.setProducer(new StatusProducer());
        return template;
    }

    /** Sends to the broker, but returns the given status for an asynchronous ordered send. */
    static class StatusProducer extends DefaultMQProducer {
        private volatile SendStatus status = SendStatus.SEND_OK;

        StatusProducer() {
            super("status");
            setNamesrvAddr(Broker.SHARED.address());
            setSendMsgTimeout(30_000);
        }

        public void setStatus(SendStatus status) {
            this.status = status;
        }

        @Override
        public void send(
                org.apache.rocketmq.common.message.Message message,
                MessageQueueSelector selector,
                Object key,
                SendCallback callback,
                long timeout) {
            try {
                SendResult result = send(message, selector, key, timeout);
                result.setSendStatus(status);
                callback.onSuccess(result);
            } catch (Exception e) {
                callback.onException(e);
            }
        }
    }

    @ExtRocketMQTemplateConfiguration(nameServer = "${rocketmq.name-server}", group = "ext", namespace = "tenant")
    static class ExtTemplate extends RocketMQTemplate {
        @Transactional
        public void announce(String body) {
            syncSendOrderly("orders", List.of(MessageBuilder.withPayload(body).build()), "key");
        }
    }

    @ExtRocketMQTemplateConfiguration(nameServer = "${rocketmq.name-server}", group = "final")
    static final class FinalTemplate extends RocketMQTemplate {}

    /** It has one thread, so that a later message shows that the earlier ones of its queue were processed. */
    @RocketMQMessageListener(
            topic = "shipments",
            consumerGroup = "shipping",
            consumeThreadNumber = 1,
            consumeThreadMax = 1)
    static class Shipping implements RocketMQListener<MessageExt> {
        private final JdbcClient jdbc;

        Shipping(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @Override
        @GlobalTransactional(
                name = "ship-order",
                idempotencyKey = "#message.getProperty('concordat_message_id') ?: #message.msgId")
        @Transactional
        public void onMessage(MessageExt message) {
            jdbc.sql("insert into shipments values (?)")
                    .param(new String(message.getBody(), UTF_8))
                    .update();
        }
    }

    @RocketMQTransactionListener
    @SuppressWarnings("rawtypes") // As in the interface.
    static class HalfMessages implements RocketMQLocalTransactionListener {
        @Override
        public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return RocketMQLocalTransactionState.COMMIT;
        }

        @Override
        public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
            return RocketMQLocalTransactionState.COMMIT;
        }
    }
}

package dev.concordat.outbox.internal.rocketmq;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.OrderedSends;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;

/** Sends the messages of one batch asynchronously. */
final class RocketMqSender implements OrderedSends.Sender {

    /** A broker rejects requests that have waited 200 ms in its queue, so a burst would also fail other senders. */
    private static final int MAX_IN_FLIGHT = 64;

    /** Added to the producer's timeout, in case that it never calls back, as when it is shut down. */
    private static final long CALLBACK_GRACE_MILLIS = 10_000;

    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    private final Supplier<DefaultMQProducer> current;
    private final DefaultMQProducer producer;

    RocketMqSender(Supplier<DefaultMQProducer> current) {
        this.current = current;
        this.producer = current.get();
    }

    @Override
    public CompletableFuture<?> send(Message message, boolean alone) {
        CompletableFuture<SendResult> result = new CompletableFuture<>();
        try {
            inFlight.acquire();
            var unused = result.whenComplete((sent, failure) -> inFlight.release());
            send(message, new Acknowledgement(result));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            result.completeExceptionally(e);
        } catch (Exception e) {
            result.completeExceptionally(e);
        }
        return result.orTimeout(producer.getSendMsgTimeout() + CALLBACK_GRACE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The methods with a timeout bypass automatic batching, as the template's sends do. */
    private void send(Message message, SendCallback callback) throws Exception {
        RocketMqEnvelope envelope = RocketMqEnvelope.of(message);
        var sent = envelope.toSent(message.payload());
        if (envelope.queueHash() == null) {
            producer.send(sent, callback, producer.getSendMsgTimeout());
        } else {
            // An Integer is its own hash code, so this selects the same queue as the original key.
            producer.send(
                    sent, new SelectMessageQueueByHash(), envelope.queueHash(), callback, producer.getSendMsgTimeout());
        }
    }

    @Override
    public boolean isSentAlone(Message message) {
        return false;
    }

    @Override
    public boolean isCollateral(Throwable failure) {
        return false;
    }

    @Override
    public boolean isCurrent() {
        return producer.equals(current.get());
    }

    private record Acknowledgement(CompletableFuture<SendResult> result) implements SendCallback {

        /** RocketMQ also reports a success if the broker could not flush or replicate the message. */
        @Override
        public void onSuccess(SendResult sent) {
            if (sent.getSendStatus() == SendStatus.SEND_OK) {
                result.complete(sent);
            } else {
                onException(new IllegalStateException(
                        "The broker returned " + sent.getSendStatus() + ", so it could still lose the message"));
            }
        }

        @Override
        public void onException(Throwable failure) {
            result.completeExceptionally(failure);
        }
    }
}

package dev.concordat.outbox.internal.rabbit;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ReturnCallback;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** An AMQP channel with publisher confirms, whatever the connection factory's settings. Only one thread may send. */
final class ConfirmedChannel {

    private final Channel channel;
    private final ConcurrentNavigableMap<Long, CompletableFuture<Boolean>> unconfirmed = new ConcurrentSkipListMap<>();
    private volatile boolean usable = true;

    ConfirmedChannel(Channel channel, ReturnCallback returns) throws IOException {
        this.channel = channel;
        channel.addReturnListener(returns);
        channel.addConfirmListener(
                (tag, multiple) -> confirm(tag, multiple, true), (tag, multiple) -> confirm(tag, multiple, false));
        channel.addShutdownListener(cause -> {
            usable = false;
            unconfirmed.values().forEach(result -> result.completeExceptionally(cause));
        });
        channel.confirmSelect();
    }

    /** Returns whether the broker took the message. The result fails if the channel closes first. */
    CompletableFuture<Boolean> send(RabbitEnvelope envelope, byte @Nullable [] body) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        unconfirmed.put(channel.getNextPublishSeqNo(), result);
        try {
            channel.basicPublish(
                    envelope.exchange(), envelope.routingKey(), envelope.mandatory(), envelope.properties(), body);
        } catch (IOException | RuntimeException e) {
            // The client has counted a message that the broker has not, so later confirms would not match.
            usable = false;
            result.completeExceptionally(e);
        }
        return result;
    }

    private void confirm(long tag, boolean multiple, boolean acked) {
        Map<Long, CompletableFuture<Boolean>> confirmed = unconfirmed.subMap(multiple ? 0 : tag, true, tag, true);
        confirmed.values().forEach(result -> result.complete(acked));
        confirmed.clear();
    }

    boolean isUsable() {
        return usable;
    }

    boolean isIdle() {
        return unconfirmed.values().stream().allMatch(CompletableFuture::isDone);
    }

    void close() {
        try {
            channel.abort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

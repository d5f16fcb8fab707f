package dev.concordat.outbox.internal.rabbit;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ReturnCallback;
import com.rabbitmq.client.ShutdownSignalException;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.OrderedSends;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.amqp.AmqpException;
import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.connection.ConnectionFactoryUtils;
import org.springframework.amqp.rabbit.core.RabbitTemplate;

/**
 * Sends the messages of one batch. RabbitMQ rejects an invalid message by closing the channel, which loses the confirms of
 * its neighbours. So a message is sent alone until the broker has accepted one like it. Only one thread may send.
 */
final class RabbitSender implements OrderedSends.Sender, AutoCloseable {

    private static final Pattern VALID_EXPIRATION = Pattern.compile("\\d{1,9}");

    private final RabbitTemplate template;
    private final ConnectionFactory factory;
    private final Connection connection;
    private final ReturnCallback returns;
    private final List<ConfirmedChannel> channels = new ArrayList<>();
    private final IdentityHashMap<Message, RabbitEnvelope> envelopes = new IdentityHashMap<>();
    private final Map<ValidationKey, Integer> largestAccepted = new ConcurrentHashMap<>();
    private final Map<ValidationKey, Rejection> rejections = new ConcurrentHashMap<>();

    /** Set if the channel was closed all the same, as topic permissions can cause. */
    private volatile boolean sendIndividually;

    private volatile boolean disconnected;

    /** The parts of a message that the broker validates, apart from its size. */
    private record ValidationKey(
            String exchange,
            @Nullable String userId,
            @Nullable String unusualExpiration,
            boolean invalidCopies,
            boolean nonFinite) {}

    private record Rejection(int size, Throwable cause) {}

    /** Connects, and throws if the broker is unreachable. */
    RabbitSender(RabbitTemplate template, ReturnCallback returns) {
        this.template = template;
        this.returns = returns;
        factory = template.getConnectionFactory();
        connection = ConnectionFactoryUtils.createConnection(factory, template.isUsePublisherConnection());
    }

    @Override
    public CompletableFuture<?> send(Message message, boolean alone) {
        ValidationKey validationKey = validationKey(message);
        int size = size(message);

        Rejection rejection = knownRejection(message);
        if (rejection != null) {
            return CompletableFuture.failedFuture(rejection.cause());
        }
        return channel().send(envelope(message), message.payload()).handle((acked, failure) -> {
            if (failure == null) {
                largestAccepted.merge(validationKey, size, Math::max);
            } else if (failure instanceof ShutdownSignalException signal && signal.isHardError()) {
                disconnected = true;
            } else if (!alone) {
                sendIndividually = true;
            } else if (isInvalid(failure)) {
                rejections.put(validationKey, new Rejection(size, new AmqpException(failure)));
            }

            if (failure != null) {
                throw new CompletionException(alone ? new AmqpException(failure) : failure);
            }
            if (!acked) {
                throw new AmqpException("RabbitMQ rejected it with a nack. One of its queues may be full");
            }
            return true;
        });
    }

    private static boolean isInvalid(Throwable failure) {
        return failure instanceof ShutdownSignalException signal
                && signal.getReason() instanceof AMQP.Channel.Close close
                && (close.getReplyCode() == AMQP.NOT_FOUND || close.getReplyCode() == AMQP.PRECONDITION_FAILED);
    }

    private ConfirmedChannel channel() {
        for (ConfirmedChannel channel : List.copyOf(channels)) {
            if (channel.isUsable()) {
                return channel;
            }
            if (channel.isIdle()) {
                channels.remove(channel);
                channel.close();
            }
        }
        try {
            ConfirmedChannel opened = new ConfirmedChannel(
                    Objects.requireNonNull(connection.getDelegate())
                            .openChannel()
                            .orElseThrow(() -> new IOException("The connection has no free channel")),
                    returns);
            channels.add(opened);
            return opened;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isSentAlone(Message message) {
        return knownRejection(message) == null
                && (sendIndividually || size(message) > largestAccepted.getOrDefault(validationKey(message), -1));
    }

    private @Nullable Rejection knownRejection(Message message) {
        Rejection rejection = rejections.isEmpty() ? null : rejections.get(validationKey(message));
        return rejection != null && size(message) >= rejection.size() ? rejection : null;
    }

    /** The failure of a message that was sent alone is wrapped, and so does not match. */
    @Override
    public boolean isCollateral(Throwable failure) {
        return failure instanceof ShutdownSignalException signal && !signal.isHardError();
    }

    @Override
    public boolean isCurrent() {
        return !disconnected && factory.equals(template.getConnectionFactory());
    }

    private ValidationKey validationKey(Message message) {
        RabbitEnvelope envelope = envelope(message);
        AMQP.BasicProperties properties = envelope.properties();
        String expiration = properties.getExpiration();
        Map<String, Object> headers = properties.getHeaders();
        return new ValidationKey(
                envelope.exchange(),
                properties.getUserId(),
                expiration == null || VALID_EXPIRATION.matcher(expiration).matches() ? null : expiration,
                Stream.of("CC", "BCC")
                        .anyMatch(name -> headers.containsKey(name) && !(headers.get(name) instanceof List)),
                hasNonFiniteNumber(headers));
    }

    /** RabbitMQ 3.10 cannot parse such a header, and closes the connection. */
    private static boolean hasNonFiniteNumber(@Nullable Object value) {
        Object elements = value instanceof Map<?, ?> table ? table.values() : value;
        return elements instanceof Collection<?> nested
                ? nested.stream().anyMatch(RabbitSender::hasNonFiniteNumber)
                : value instanceof Number number && !Double.isFinite(number.doubleValue());
    }

    private RabbitEnvelope envelope(Message message) {
        return envelopes.computeIfAbsent(message, RabbitEnvelope::of);
    }

    private static int size(Message message) {
        return message.payload() == null ? 0 : message.payload().length;
    }

    @Override
    public void close() {
        try (connection) {
            channels.forEach(ConfirmedChannel::close);
        }
    }
}

package dev.concordat.outbox.internal.rabbit;

import com.rabbitmq.client.AMQP;
import dev.concordat.outbox.internal.Message;
import dev.concordat.protocol.internal.json.Json;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * The stored form of an AMQP message without its body.
 *
 * @param header the content header frame of AMQP 0-9-1, which keeps the type of every property
 */
@SuppressWarnings("ArrayRecordComponent")
record RabbitEnvelope(String exchange, String routingKey, boolean mandatory, byte[] header) {

    static RabbitEnvelope of(String exchange, String routingKey, boolean mandatory, AMQP.BasicProperties properties) {
        try {
            return new RabbitEnvelope(
                    exchange, routingKey, mandatory, properties.toFrame(0, 0).getPayload());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static RabbitEnvelope of(Message message) {
        return Json.wire().read(message.metadata(), RabbitEnvelope.class);
    }

    Message message(String id, String channel, byte[] body) {
        return new Message(
                id,
                channel,
                exchange,
                routingKey,
                Message.lane(exchange, routingKey.getBytes(StandardCharsets.UTF_8)),
                Json.wire().write(this),
                body);
    }

    AMQP.BasicProperties properties() {
        try (DataInputStream frame = new DataInputStream(new ByteArrayInputStream(header))) {
            frame.skipNBytes(Short.BYTES); // The class id.
            return new AMQP.BasicProperties(frame);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

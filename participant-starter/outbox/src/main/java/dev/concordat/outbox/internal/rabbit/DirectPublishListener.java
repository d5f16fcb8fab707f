package dev.concordat.outbox.internal.rabbit;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Command;
import com.rabbitmq.client.TrafficListener;
import dev.concordat.outbox.internal.capture.DirectSends;
import java.util.Optional;
import org.springframework.amqp.rabbit.connection.AbstractConnectionFactory;

/** Detects messages that bypass the outbox. The client calls it on the publishing thread, for every command. */
final class DirectPublishListener implements TrafficListener {

    private final TrafficListener next;
    private final DirectSends sends;

    DirectPublishListener(TrafficListener next, DirectSends sends) {
        this.next = next;
        this.sends = sends;
    }

    static void install(AbstractConnectionFactory factory, DirectSends sends) {
        // A mock has no client.
        Optional.ofNullable(factory.getRabbitConnectionFactory())
                .ifPresent(client -> client.setTrafficListener(new DirectPublishListener(
                        RabbitMember.LISTENER.get(client) instanceof TrafficListener existing
                                ? existing
                                : TrafficListener.NO_OP,
                        sends)));
    }

    @Override
    public void write(Command command) {
        if (command.getMethod() instanceof AMQP.Basic.Publish) {
            sends.checkSend();
        }
        next.write(command);
    }

    @Override
    public void read(Command command) {
        next.read(command);
    }
}

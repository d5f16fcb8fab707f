package dev.concordat.outbox.internal.stream;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Channels;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.participant.internal.detection.Callers;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cloud.stream.binder.Binder;
import org.springframework.cloud.stream.binder.BinderFactory;
import org.springframework.cloud.stream.binder.BinderTypeRegistry;
import org.springframework.cloud.stream.binder.DefaultBinderFactory;
import org.springframework.cloud.stream.config.BindingServiceProperties;
import org.springframework.cloud.stream.config.ProducerMessageHandlerCustomizer;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;

/** Adds the outbox to the output bindings of Spring Cloud Stream, whose templates are not beans. Thread-safe. */
public final class StreamCapture implements DefaultBinderFactory.Listener, SmartInitializingSingleton {

    private static final String PREFIX = "stream:";

    private final ListableBeanFactory beans;
    private final StreamBindings bindings;
    private final Map<String, BinderChannel> channels = new ConcurrentHashMap<>();

    /** Creates the listener. */
    public StreamCapture(ListableBeanFactory beans, StreamBindings bindings) {
        this.bindings = bindings;
        this.beans = beans;
    }

    /** Registers a channel for every binder, used or not, because stored messages may be waiting for it. */
    @Override
    public void afterSingletonsInstantiated() {
        Set<String> binders = new HashSet<>();
        beans.getBeanProvider(BindingServiceProperties.class).ifAvailable(properties -> {
            binders.addAll(properties.getBinders().keySet());
            beans.getBeanProvider(BinderTypeRegistry.class)
                    .ifAvailable(types -> binders.addAll(types.getAll().keySet()));
        });
        for (String binder : binders) {
            beans.getBean(Channels.class)
                    .add(new LazyChannel(
                            PREFIX + binder,
                            () -> channel(binder),
                            () -> Optional.ofNullable(channels.get(binder)).ifPresent(Channel::close)));
        }
    }

    private Channel channel(String binder) {
        if (!channels.containsKey(binder)) {
            beans.getBean(BinderFactory.class).getBinder(binder, MessageChannel.class);
        }
        return Objects.requireNonNull(
                channels.get(binder), () -> "The binder '" + binder + "' is neither Kafka's nor RabbitMQ's");
    }

    /** Chains to the application's customizer, because a binder takes only one. */
    @Override
    @SuppressWarnings("unchecked")
    public void afterBinderContextInitialized(String name, ConfigurableApplicationContext context) {
        Object binder = context.getBean(Binder.class);
        var application =
                (ProducerMessageHandlerCustomizer<MessageHandler>) StreamMember.CUSTOMIZER.getUnlessForeign(binder);
        if (application == null) {
            bindings.onBypass();
            return;
        }
        BinderChannel channel = createChannel(PREFIX + name, binder);
        if (channel != null) {
            channels.put(name, channel);
        }
        ProducerMessageHandlerCustomizer<MessageHandler> capturing = (handler, destination) -> {
            application.configure(handler, destination);
            if (channel == null || isAsynchronous() || !channel.capture(handler, destination)) {
                bindings.onBypass();
            } else {
                bindings.onCaptured();
            }
        };
        StreamMember.CUSTOMIZER.set(binder, capturing);
    }

    private @Nullable BinderChannel createChannel(String name, Object binder) {
        Outbox outbox = beans.getBean(Outbox.class);
        return switch (binder.getClass().getSimpleName()) {
            case "KafkaMessageChannelBinder" ->
                new KafkaBinderChannel(
                        name, new StreamBinder(binder, beans.getBean(BindingServiceProperties.class)), outbox);
            case "RabbitMessageChannelBinder" -> new RabbitBinderChannel(name, binder, outbox);
            default -> null;
        };
    }

    /** Whether a bridge is creating this binding, and will send to it on threads of its own. */
    private boolean isAsynchronous() {
        return Callers.isStreamBridge() && beans.getBean(StreamBridge.class).isAsync();
    }
}

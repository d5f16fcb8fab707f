package dev.concordat.test.internal;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import dev.concordat.outbox.internal.relay.RelayHook;
import dev.concordat.outbox.internal.store.OutboxStore;
import dev.concordat.outbox.internal.store.OutboxStores;
import dev.concordat.test.PublishedMessage;
import dev.concordat.test.internal.coordinator.Wait;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;

/** Records what the outbox publishes, and stands in for the brokers if they are stubbed. Thread-safe. */
final class OutboxRecorder implements RelayHook {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** A first attempt may fail while a broker creates the topic. */
    private static final Duration FAILING_GRACE = Duration.ofSeconds(5);

    private final boolean stubbed;
    private final ApplicationContext context;
    private final Map<String, PublishedMessage> published = new ConcurrentHashMap<>();

    /** The ids in the order in which the relay first read them, which does not depend on the speed of each destination. */
    private final Set<String> order = Collections.synchronizedSet(new LinkedHashSet<>());

    static void register(AnnotatedBeanDefinitionReader reader, boolean stubbed, ApplicationContext context) {
        reader.registerBean(OutboxRecorder.class, () -> new OutboxRecorder(stubbed, context));
    }

    private OutboxRecorder(boolean stubbed, ApplicationContext context) {
        this.stubbed = stubbed;
        this.context = context;
    }

    /** Keeps the relay of one cached context from publishing the messages of another. */
    @Override
    public String owner(String participant) {
        return participant + context.getBean(ContextCoordinator.class).suffix();
    }

    @Override
    public boolean replacesBrokers() {
        return stubbed;
    }

    @Override
    public void beforePublish(List<Message> messages) {
        messages.forEach(message -> order.add(message.id()));
    }

    @Override
    public void publish(Channel channel, List<Message> messages, Receipts receipts) throws Exception {
        try {
            if (stubbed) {
                messages.forEach(receipts::markAcknowledged);
            } else {
                channel.publish(messages, receipts);
            }
        } finally {
            for (Message message : receipts.published()) {
                published.putIfAbsent(
                        message.id(),
                        new PublishedMessage(
                                message.id(),
                                message.destination(),
                                message.key(),
                                channel.headers(message),
                                message.payload()));
            }
        }
    }

    /** Waits until the committed messages are published or failing, and returns those of this test. */
    List<PublishedMessage> published() {
        Wait.until(TIMEOUT, () -> backlogs().allMatch(backlog -> backlog.messages() == 0 || backlog.failing() > 0));
        Wait.until(FAILING_GRACE, () -> backlogs().allMatch(backlog -> backlog.messages() == 0));
        return List.copyOf(order).stream()
                .flatMap(id -> Stream.ofNullable(published.get(id)))
                .toList();
    }

    /** Throws an {@link AssertionError} if committed messages stay unpublished, and deletes them. */
    void verifyNoneLeft() {
        List<PublishedMessage> unused = published();
        List<String> unpublished =
                stores().flatMap(store -> store.discard().stream()).toList();
        if (!unpublished.isEmpty()) {
            throw new AssertionError(
                    "The test left " + unpublished.size() + " unpublished messages, which have been deleted: "
                            + unpublished.subList(0, Math.min(unpublished.size(), 5))
                            + ". Start the broker, or use @ConcordatTest(stubbedBrokers = true).");
        }
    }

    /** Forgets the messages of the test that has ended. */
    void reset() {
        published.clear();
        order.clear();
    }

    private Stream<OutboxStore.Backlog> backlogs() {
        return stores().map(OutboxStore::backlog);
    }

    private Stream<OutboxStore> stores() {
        return context.getBeanProvider(OutboxStores.class).stream().flatMap(stores -> stores.inUse().stream());
    }
}

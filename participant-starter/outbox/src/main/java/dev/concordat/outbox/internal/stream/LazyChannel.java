package dev.concordat.outbox.internal.stream;

import dev.concordat.outbox.internal.Channel;
import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.Receipts;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A channel whose binder is created only when it has a message to publish. */
record LazyChannel(String name, Supplier<Channel> target, Runnable onClose) implements Channel {

    @Override
    public void publish(List<Message> messages, Receipts receipts) throws Exception {
        target.get().publish(messages, receipts);
    }

    @Override
    public Map<String, String> headers(Message message) {
        return target.get().headers(message);
    }

    @Override
    public void close() {
        onClose.run();
    }
}

package dev.concordat.outbox.internal;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The channels of the application, which are added as its beans are created. Thread-safe. */
public final class Channels {

    private final List<Channel> all = new CopyOnWriteArrayList<>();
    private volatile Runnable listener = () -> {};

    /** Adds a channel. */
    public void add(Channel channel) {
        all.add(channel);
        listener.run();
    }

    /** Sets the action that runs after a channel was added. */
    public void setListener(Runnable action) {
        listener = action;
    }

    /** Returns the channels so far. */
    public List<Channel> all() {
        return List.copyOf(all);
    }
}

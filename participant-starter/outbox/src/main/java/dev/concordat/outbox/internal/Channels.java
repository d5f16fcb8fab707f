package dev.concordat.outbox.internal;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The channels of the application, which are added as its beans are created. Thread-safe. */
public final class Channels {

    private final List<Channel> all = new CopyOnWriteArrayList<>();

    /** Adds a channel. */
    public void add(Channel channel) {
        all.add(channel);
    }

    /** Returns the channels so far. */
    public List<Channel> all() {
        return List.copyOf(all);
    }
}

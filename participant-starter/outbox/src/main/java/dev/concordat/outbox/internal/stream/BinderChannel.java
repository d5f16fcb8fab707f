package dev.concordat.outbox.internal.stream;

import dev.concordat.outbox.internal.Channel;

/** The channel that all output bindings of one binder share. */
interface BinderChannel extends Channel {

    /** Makes the message handler of a new binding store its sends; returns false if its type is not supported. */
    boolean capture(Object handler, String destination);
}

package dev.concordat.participant.internal.feature.tcc;

import org.jspecify.annotations.Nullable;

/** A thread-bound value that handlers share with their try. */
public interface ContextSource {

    /** The prefix of a thread local's key. */
    String THREAD_LOCAL = "thread:";

    /** Identifies the value in records, at every instance and after a restart. */
    String key();

    /** Returns the current thread's value; null if there is none to store. */
    @Nullable
    Object get();

    /** Sets the current thread's value, and returns the action that restores the previous one. */
    Runnable set(Object value);
}

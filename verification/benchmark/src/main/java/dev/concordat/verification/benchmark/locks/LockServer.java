package dev.concordat.verification.benchmark.locks;

import java.io.IOException;
import java.util.Collection;

/** A three-node cluster that serves locks. Clients connect to its leader. */
interface LockServer extends AutoCloseable {

    /** One caller. */
    interface Client extends AutoCloseable {

        /** Waits for the lock, and releases it. */
        void lockAndUnlock(String name) throws IOException;

        @Override
        void close() throws IOException;
    }

    String name();

    Client connect(int caller);

    Collection<ProcessHandle> processes();

    @Override
    void close();
}

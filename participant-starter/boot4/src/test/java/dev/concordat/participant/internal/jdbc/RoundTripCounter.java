package dev.concordat.participant.internal.jdbc;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.TcpRelay;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** A loopback proxy that counts round trips: one begins whenever the client sends after the server has. */
public final class RoundTripCounter implements AutoCloseable {

    private final AtomicInteger trips = new AtomicInteger();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final TcpRelay relay;

    public RoundTripCounter(int target) {
        relay = TcpRelay.to(TcpRelay.loopback(target), connection -> new Counter());
    }

    public Database before(Database database) {
        return relay.route(database);
    }

    public int during(Runnable work) {
        int before = trips.get();
        work.run();
        return trips.get() - before;
    }

    /** Returns what the clients have sent, with one character per byte. */
    public String sentDuring(Runnable work) {
        sent.reset();
        work.run();
        return sent.toString(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        relay.stopListening();
    }

    private final class Counter implements TcpRelay.Hook {
        private final AtomicBoolean responded = new AtomicBoolean();

        @Override
        public boolean onRequest(byte[] chunk) {
            sent.writeBytes(chunk);
            trips.addAndGet(responded.getAndSet(false) ? 1 : 0);
            return true;
        }

        @Override
        public boolean onResponse(byte[] chunk) {
            responded.set(true);
            return true;
        }
    }
}

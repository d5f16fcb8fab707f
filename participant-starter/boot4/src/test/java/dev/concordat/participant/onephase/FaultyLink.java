package dev.concordat.participant.onephase;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A loopback proxy to a database that counts the application's round trips and can break one connection. */
final class FaultyLink implements AutoCloseable {

    /** What happens to the request that contains the marker. Its client is disconnected. */
    enum Fault {
        LOSE_REQUEST,
        LOSE_RESPONSE,
        DELAY_REQUEST
    }

    private record Trigger(String marker, Fault fault) {}

    private final AtomicReference<@Nullable Trigger> trigger = new AtomicReference<>();
    private final AtomicInteger trips = new AtomicInteger();
    private final Semaphore released = new Semaphore(0);
    private final Semaphore discarded = new Semaphore(0);
    private final Database database;
    private final TcpRelay relay;
    private volatile boolean blocksTombstones;

    FaultyLink(Database database) {
        this.database = database;
        relay = TcpRelay.to(TcpRelay.addressOf(URI.create(database.url().substring("jdbc:".length()))), Session::new);
    }

    String url() {
        return relay.route(database).url();
    }

    void arm(String marker, Fault fault) {
        discarded.drainPermits();
        trigger.set(new Trigger(marker, fault));
    }

    boolean hasFired() {
        return trigger.get() == null;
    }

    void blockTombstones(boolean block) {
        blocksTombstones = block;
    }

    /** Delivers the delayed request, and returns whether the server has responded to it. */
    boolean release() throws InterruptedException {
        released.release();
        return discarded.tryAcquire(1, TimeUnit.MINUTES);
    }

    /** Returns the minimum of several runs, because the pool validates a connection that was idle. */
    int roundTrips(Runnable work) {
        int fewest = Integer.MAX_VALUE;
        for (int run = 0; run < 10; run++) {
            trips.set(0);
            work.run();
            fewest = run == 0 ? fewest : Math.min(fewest, trips.get());
        }
        return fewest;
    }

    @Override
    public void close() {
        relay.close();
    }

    private final class Session implements TcpRelay.Hook {
        private final TcpRelay.Connection connection;
        private final AtomicBoolean responded = new AtomicBoolean();
        private volatile boolean discardsResponse;
        private boolean application;

        Session(TcpRelay.Connection connection) {
            this.connection = connection;
        }

        @Override
        public boolean onRequest(byte[] chunk) throws IOException, InterruptedException {
            String request = TcpRelay.text(chunk);
            application |= request.contains("into Letter");
            if (responded.getAndSet(false) && application) {
                trips.incrementAndGet();
            }
            Trigger armed = trigger.get();
            if (armed != null && request.contains(armed.marker())) {
                trigger.set(null);
                inject(armed.fault(), chunk);
            } else if (!(blocksTombstones && request.contains("'tombstone'"))) {
                return true;
            }
            connection.close();
            return false;
        }

        private void inject(Fault fault, byte[] request) throws IOException, InterruptedException {
            discardsResponse = true;
            if (fault == Fault.DELAY_REQUEST) {
                connection.disconnectClient();
                released.acquire();
            }
            if (fault != Fault.LOSE_REQUEST) {
                connection.sendAndAwaitClose(request);
            }
        }

        @Override
        public boolean onResponse(byte[] chunk) {
            if (discardsResponse) {
                discarded.release();
                connection.close();
                return false;
            }
            responded.set(true);
            return true;
        }
    }
}

package dev.concordat.participant.internal.jdbc;

import dev.concordat.verification.support.TcpRelay;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A proxy between driver and server that counts round trips and statements in the wire protocol. A round trip begins
 * when the driver sends after a server response; a statement is a Bind or a simple query.
 */
public final class CountingProxy implements AutoCloseable {

    private final TcpRelay relay;
    private final AtomicInteger roundTrips = new AtomicInteger();
    private final AtomicBoolean responded = new AtomicBoolean(true);
    private final AtomicInteger statements = new AtomicInteger();
    private final List<String> texts = new CopyOnWriteArrayList<>();

    public CountingProxy(int target) {
        relay = TcpRelay.to(TcpRelay.loopback(target), connection -> new MessageParser());
    }

    public int port() {
        return relay.port();
    }

    public int roundTrips() {
        return roundTrips.get();
    }

    public int statements() {
        return statements.get();
    }

    /** Returns the parsed or queried SQL, in order. */
    public List<String> texts() {
        return List.copyOf(texts);
    }

    /** Resets the counts. Call it while nothing is in flight; the message that closes a connection gets no response. */
    public void reset() {
        responded.set(true);
        roundTrips.set(0);
        statements.set(0);
        texts.clear();
    }

    private void count(char type, byte[] body) {
        if (responded.getAndSet(false)) {
            roundTrips.incrementAndGet();
        }
        switch (type) {
            case 'B' -> statements.incrementAndGet();
            case 'P' -> texts.add(text(body));
            case 'Q' -> {
                statements.incrementAndGet();
                texts.add(text(body));
            }
            default -> {
                // Describe, Execute and the like belong to a statement that is counted already.
            }
        }
    }

    /** Returns the SQL without the name of the prepared statement, if it has one. */
    private static String text(byte[] body) {
        String[] parts = new String(body, StandardCharsets.UTF_8).split("\0", -1);
        return parts.length > 1 && !parts[1].isBlank() ? parts[1] : parts[0];
    }

    @Override
    public void close() {
        relay.stopListening();
    }

    /** Splits the requests of one connection into messages, and counts each before its last byte is forwarded. */
    private final class MessageParser implements TcpRelay.Hook {
        private ByteBuffer pending = ByteBuffer.allocate(0);
        private boolean started;

        @Override
        public boolean onRequest(byte[] chunk) {
            pending = ByteBuffer.allocate(pending.remaining() + chunk.length)
                    .put(pending)
                    .put(chunk)
                    .flip();
            while (hasMessage()) {
                readMessage();
            }
            return true;
        }

        @Override
        public boolean onResponse(byte[] chunk) {
            responded.set(true);
            return true;
        }

        /** A message is its type, if it has one, its length including that field, and its body. */
        private boolean hasMessage() {
            int lengthAt = pending.position() + (started ? 1 : 0);
            int available = pending.limit() - lengthAt;
            return available >= Integer.BYTES && available >= pending.getInt(lengthAt);
        }

        private void readMessage() {
            if (started) {
                char type = (char) pending.get();
                count(type, readBody());
            } else {
                // Untyped messages come first: encryption requests, which are declined, and the startup message.
                byte[] body = readBody();
                started = body[0] == 0 && body[1] == 3;
            }
        }

        private byte[] readBody() {
            byte[] body = new byte[pending.getInt() - Integer.BYTES];
            pending.get(body);
            return body;
        }
    }
}

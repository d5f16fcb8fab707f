package dev.concordat.coordinator.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** Lets several parts of a node use the one {@link LeaderRelay}, each under a topic. Thread-safe. */
public final class SharedRelay {

    private final LeaderRelay relay;
    private final Map<Topic, UnaryOperator<byte[]>> handlers = new ConcurrentHashMap<>();

    /** The users of the relay. Requests are JSON objects, behind the topic's prefix. */
    public enum Topic {
        DEADLOCKS("#deadlocks "),
        CUTS("#cuts "),
        UNLISTED("#unlisted "),
        HEARTBEATS("#heartbeats "),
        LISTENERS("#listeners "),

        /** Must be last, because it has no prefix. */
        POLLS("");

        private final String prefix;

        Topic(String prefix) {
            this.prefix = prefix;
        }

        private byte[] prefix() {
            return prefix.getBytes(StandardCharsets.US_ASCII);
        }
    }

    /** Takes over the relay's handler. */
    public SharedRelay(LeaderRelay relay) {
        this.relay = relay;
        relay.serve(this::dispatch);
    }

    /** Returns the relay of one topic. */
    public LeaderRelay of(Topic topic) {
        return new LeaderRelay() {
            @Override
            public void serve(UnaryOperator<byte[]> handler) {
                handlers.put(topic, handler);
            }

            @Override
            public byte[] send(byte[] request, Duration timeout) throws IOException, InterruptedException {
                byte[] prefix = topic.prefix();
                return relay.send(
                        ByteBuffer.allocate(prefix.length + request.length)
                                .put(prefix)
                                .put(request)
                                .array(),
                        timeout);
            }
        };
    }

    private byte[] dispatch(byte[] request) {
        for (Topic topic : Topic.values()) {
            byte[] prefix = topic.prefix();
            UnaryOperator<byte[]> handler = handlers.get(topic);
            if (Arrays.equals(request, 0, Math.min(prefix.length, request.length), prefix, 0, prefix.length)) {
                return handler == null
                        ? new byte[0]
                        : handler.apply(Arrays.copyOfRange(request, prefix.length, request.length));
            }
        }
        return new byte[0];
    }
}

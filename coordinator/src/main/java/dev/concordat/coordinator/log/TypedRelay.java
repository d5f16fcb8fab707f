package dev.concordat.coordinator.log;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/** Handles requests on the leader: directly if this node leads, and otherwise as JSON through a {@link LeaderRelay}. Thread-safe. */
public final class TypedRelay<Q, R> {

    private static final Logger LOGGER = LoggerFactory.getLogger(TypedRelay.class);

    private final LeaderRelay relay;
    private final Format<Q, R> format;
    private final BooleanSupplier isLeader;
    private final Handler<Q, R> handler;

    /** The encoding of a topic, which nodes of different versions share, and the timeout of its relayed requests. */
    public record Format<Q, R>(JsonMapper json, Class<Q> request, Class<R> response, Duration timeout) {}

    /** The leader's work. */
    public interface Handler<Q, R> {
        R handle(Q request) throws InterruptedException, ExecutionException, TimeoutException;
    }

    /** Creates the relay, which also serves the requests of other nodes. */
    public TypedRelay(LeaderRelay relay, Format<Q, R> format, BooleanSupplier isLeader, Handler<Q, R> handler) {
        this.relay = relay;
        this.format = format;
        this.isLeader = isLeader;
        this.handler = handler;
        relay.serve(this::serve);
    }

    /** Returns the leader's response; empty if it cannot be reached. */
    public Optional<R> send(Q request) {
        return execute(request, isLeader.getAsBoolean());
    }

    private byte[] serve(byte[] request) {
        Optional<R> response = isLeader.getAsBoolean()
                ? execute(format.json().readValue(request, format.request()), true)
                : Optional.empty();
        return response.map(format.json()::writeValueAsBytes).orElse(new byte[0]);
    }

    private Optional<R> execute(Q request, boolean locally) {
        try {
            if (locally) {
                return Optional.of(handler.handle(request));
            }
            byte[] response = relay.send(format.json().writeValueAsBytes(request), format.timeout());
            return response.length == 0
                    ? Optional.empty()
                    : Optional.of(format.json().readValue(response, format.response()));
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOGGER.atDebug().setCause(e).log("The leader did not respond to a relayed request");
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }
}

package dev.concordat.outbox.internal.endpoint;

import dev.concordat.outbox.internal.store.StuckMessages;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/**
 * Lists, retries and discards stuck messages. It has no optional parameters, because Spring Boot 3 and 4 recognize different
 * annotations for them. Thread-safe.
 */
@Endpoint(id = "concordatoutbox", defaultAccess = Access.NONE)
public final class OutboxEndpoint {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxEndpoint.class);
    private static final int LIMIT = 1_000;
    private static final StuckMessages.Filter ALL = new StuckMessages.Filter(null, null);

    private final StuckMessages stuck;

    /** The oldest stuck messages, and whether there are more. */
    public record Listing(List<StuckMessages.StuckMessage> messages, boolean more) implements OperationResponseBody {}

    public OutboxEndpoint(StuckMessages stuck) {
        this.stuck = stuck;
    }

    @ReadOperation
    public Listing list() {
        List<StuckMessages.StuckMessage> found = stuck.list(ALL, LIMIT + 1);
        return new Listing(found.stream().limit(LIMIT).toList(), found.size() > LIMIT);
    }

    @WriteOperation
    public Map<String, Integer> retryAll() {
        return Map.of("retried", stuck.retry(ALL));
    }

    @WriteOperation
    public Map<String, Integer> retry(@Selector String id) {
        return result("retried", stuck.retry(new StuckMessages.Filter(id, null)));
    }

    @DeleteOperation
    public Map<String, Integer> discard(@Selector String id) {
        return delete(new StuckMessages.Filter(id, null));
    }

    @DeleteOperation
    public Map<String, Integer> discardAll(String destination) {
        return delete(new StuckMessages.Filter(null, Objects.requireNonNull(destination)));
    }

    private Map<String, Integer> delete(StuckMessages.Filter filter) {
        int count = stuck.discard(filter);
        if (count > 0) {
            LOG.warn(
                    "An operator discarded committed messages, count={}, id={}, destination={}",
                    count,
                    filter.id(),
                    filter.destination());
        }
        return result("discarded", count);
    }

    private static Map<String, Integer> result(String action, int count) {
        if (count == 0) {
            String reason = "No stuck message matches. It may have been published; list the messages again";
            throw new InvalidEndpointRequestException(reason, reason);
        }
        return Map.of(action, count);
    }
}

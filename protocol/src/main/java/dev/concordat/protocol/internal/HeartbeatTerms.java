package dev.concordat.protocol.internal;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An initiator's declaration that it sends heartbeats for a transaction. It travels with the transaction's calls and lock requests.
 *
 * @param timeout the silence after which the coordinators may abort the transaction
 * @param nodes the number of coordinator nodes that the initiator sends its heartbeats to
 */
public record HeartbeatTerms(Duration timeout, int nodes) {

    /** The header of a lock request. */
    public static final String HEADER = "Concordat-Heartbeat";

    public static final String PROPERTY = "concordat.heartbeat-timeout";

    /** How the text of an abort for silence begins. */
    public static final String SILENT_PREFIX = AbortPrefix.INITIATOR_SILENT.format("");

    /** Covers the wait for the first heartbeat, and the time that the leader needs to notice a failed node. */
    public static final Duration MIN_TIMEOUT = Duration.ofSeconds(3);

    public static final Duration MAX_TIMEOUT = Duration.ofDays(1);
    public static final int MAX_NODES = 99;

    private static final String TIMEOUT = "heartbeat";
    private static final String NODES = "heartbeat-nodes";

    public HeartbeatTerms {
        if (!isValidTimeout(timeout) || nodes < 1) {
            throw new IllegalArgumentException("heartbeats need a timeout from 3 s to 1 day, and at least one node");
        }
        nodes = Math.min(nodes, MAX_NODES);
    }

    public static boolean isValidTimeout(Duration timeout) {
        return timeout.compareTo(MIN_TIMEOUT) >= 0 && timeout.compareTo(MAX_TIMEOUT) <= 0;
    }

    /** Reads the parameters of a header; null if they have no usable terms. */
    public static @Nullable HeartbeatTerms from(Map<String, Object> parameters) {
        return parameters.get(TIMEOUT) instanceof Long millis
                        && isValidTimeout(Duration.ofMillis(millis))
                        && parameters.getOrDefault(NODES, 1L) instanceof Long nodes
                        && nodes >= 1
                ? new HeartbeatTerms(Duration.ofMillis(millis), (int) Math.min(nodes, MAX_NODES))
                : null;
    }

    /** Reads the value of {@link #HEADER}. Throws {@link IllegalArgumentException} if it has no usable terms. */
    public static HeartbeatTerms parseHeader(String value) {
        StructuredField field = new StructuredField(value);
        HeartbeatTerms terms = Boolean.TRUE.equals(field.bareItem()) ? from(field.parameters()) : null;
        if (terms == null || !field.isAtEnd()) {
            throw new IllegalArgumentException("it must look like ?1;heartbeat=5000, with 3000 to 86400000 ms");
        }
        return terms;
    }

    /** Returns the parameters to append to a header. */
    public String format() {
        return ";" + TIMEOUT + "=" + timeout.toMillis() + (nodes == 1 ? "" : ";" + NODES + "=" + nodes);
    }

    /** Returns the value of {@link #HEADER}. */
    public String formatHeader() {
        return "?1" + format();
    }

    /** Returns the text of an abort for silence. */
    public String describeSilence() {
        long millis = timeout.toMillis();
        return AbortPrefix.INITIATOR_SILENT.format("its initiator sent no heartbeat for "
                + (millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms") + " (" + PROPERTY + ")");
    }
}

package dev.concordat.protocol.internal;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/heartbeats}. Reports are independent of each other, so an instance with more transactions sends several.
 *
 * @param running the transactions that the sender has begun and still runs
 * @param held the transactions of other initiators for which the sender holds a connection
 */
public record HeartbeatReport(List<ReportedTransaction> running, List<ReportedTransaction> held) {

    public static final String PATH = "/v1/heartbeats";
    public static final int MAX_RUNNING = 1_000;
    public static final int MAX_HELD = 100;

    /** The age from which a transaction is reported. */
    public static final Duration MIN_AGE = Duration.ofSeconds(1);

    public static final Duration INTERVAL = Duration.ofMillis(500);

    /**
     * One reported transaction.
     *
     * @param timeout the silence after which the coordinators may abort it
     * @param nodes the number of coordinator nodes that its initiator sends heartbeats to
     * @param initiator the service that began it, if known
     * @param name its name, if known
     */
    public record ReportedTransaction(
            String transaction,
            Duration timeout,
            int nodes,
            @Nullable String initiator,
            @Nullable String name) {

        public static ReportedTransaction of(String transaction, HeartbeatTerms terms, @Nullable Origin origin) {
            return new ReportedTransaction(
                    transaction,
                    terms.timeout(),
                    terms.nodes(),
                    origin == null ? null : origin.initiator(),
                    origin == null ? null : origin.name());
        }

        public HeartbeatTerms terms() {
            return new HeartbeatTerms(timeout, nodes);
        }
    }

    /**
     * The response to a report.
     *
     * @param aborted the reported transactions that were aborted on request or for silence. Their holders roll back
     * @param silent those of them that were aborted because their initiator was silent
     */
    public record ReportedAborts(List<String> aborted, List<String> silent) {

        public static final ReportedAborts NONE = new ReportedAborts(List.of(), List.of());
    }
}

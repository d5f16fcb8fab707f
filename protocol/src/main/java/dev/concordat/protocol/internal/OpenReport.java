package dev.concordat.protocol.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /v1/undecided}: the transactions that have been open at one instance for some seconds. It replaces
 * the instance's previous report.
 */
public record OpenReport(String participant, String instance, List<OpenTransaction> transactions) {

    public static final String PATH = "/v1/undecided";
    public static final int MAX_TRANSACTIONS = 100;
    public static final int MAX_HOLDERS = 16;

    /**
     * One open transaction.
     *
     * @param initiator the service that began it, if known
     * @param name its name, which defaults to that of its method, if known
     * @param holders the instances that hold a connection for it, each as {@code participant/instance}
     * @param label its business key, if it has one and this instance began it
     */
    public record OpenTransaction(
            String transaction,
            @Nullable String initiator,
            @Nullable String name,
            List<String> holders,
            @Nullable String label) {

        public OpenTransaction(
                String transaction, @Nullable String initiator, @Nullable String name, List<String> holders) {
            this(transaction, initiator, name, holders, null);
        }
    }
}

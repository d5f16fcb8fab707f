package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.internal.DisplayNames;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.StructuredField;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where a transaction began. Both names are bounded and printable, because they reach logs, headers and the console.
 *
 * @param service the initiator's participant name; empty if the caller has not sent it
 * @param method the transaction's name, which defaults to that of its method; empty likewise
 */
public record TransactionOrigin(String service, String method) {

    public static final TransactionOrigin UNKNOWN = new TransactionOrigin("", "");

    private static final String SERVICE = "initiator";
    private static final String METHOD = "name";

    public TransactionOrigin {
        service = DisplayNames.of(service);
        method = DisplayNames.of(method);
    }

    static TransactionOrigin from(Map<String, Object> parameters) {
        return parameters.get(SERVICE) instanceof String service && parameters.get(METHOD) instanceof String method
                ? new TransactionOrigin(DisplayNames.decode(service), DisplayNames.decode(method))
                : UNKNOWN;
    }

    /** Returns the origin for the coordinators' record, or null if it is unknown. */
    public @Nullable Origin toWire() {
        return service.isEmpty() || method.isEmpty() ? null : new Origin(service, method);
    }

    /** Returns the parameters to append to the header. */
    String format() {
        return equals(UNKNOWN) ? "" : parameter(SERVICE, service) + parameter(METHOD, method);
    }

    private static String parameter(String key, String name) {
        return ";" + key + "=" + StructuredField.quote(DisplayNames.encode(name));
    }

    @Override
    public String toString() {
        return equals(UNKNOWN) ? "an unnamed method" : method + " in " + service;
    }
}

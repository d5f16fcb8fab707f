package dev.concordat.protocol.internal;

import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The {@code context} that a begin returns, and that a plain REST caller sends as {@link TransactionHeader#NAME}. It has no
 * {@code branch}, so a starter that does not know tickets rejects it.
 *
 * @param cluster the cluster that decides the transaction
 * @param ticket the secret that allows a call to join the transaction
 */
public record TicketContext(TransactionId transaction, String cluster, String ticket) {

    private static final int TICKET_BYTES = 16;
    private static final Pattern TICKET = Pattern.compile("[0-9a-f]{" + 2 * TICKET_BYTES + "}");
    private static final Pattern TICKET_PARAMETER = Pattern.compile("; *ticket=");
    private static final Pattern QUOTING = Pattern.compile("[\"'\\\\\\s]");
    private static final SecureRandom RANDOM = new SecureRandom();

    public TicketContext {
        ClusterIds.check(cluster);
        checkTicket(ticket);
    }

    /** Returns a new random ticket. */
    public static String newTicket() {
        byte[] ticket = new byte[TICKET_BYTES];
        RANDOM.nextBytes(ticket);
        return HexFormat.of().formatHex(ticket);
    }

    /**
     * Returns the ticket if it has the right form.
     *
     * @throws IllegalArgumentException otherwise
     */
    public static String checkTicket(String ticket) {
        if (!TICKET.matcher(ticket).matches()) {
            throw new IllegalArgumentException("a ticket has 32 hexadecimal digits");
        }
        return ticket;
    }

    /** Returns the SHA-256 of a ticket, which is all that a coordinator stores of it. */
    public static String hashOf(String ticket) {
        return HexFormat.of().formatHex(Sha256.of(ticket));
    }

    /** Whether a header value has a ticket, and so must be read by {@link #parse}. */
    public static boolean isIn(String value) {
        return TICKET_PARAMETER.matcher(value).find();
    }

    /**
     * Reads a header value. Quotes and backslashes are ignored, because a shell removes them from a pasted value, and a value
     * that was copied from JSON has additional ones.
     *
     * @throws IllegalArgumentException if a part is missing or malformed
     */
    public static TicketContext parse(String value) {
        String[] parts = QUOTING.matcher(value).replaceAll("").split(";", -1);
        Map<String, String> parameters = new HashMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] pair = parts[i].split("=", 2);
            parameters.put(pair[0], pair.length == 2 ? pair[1] : "");
        }
        return new TicketContext(
                TransactionId.parse(parts[0]),
                parameters.getOrDefault("cluster", ""),
                parameters.getOrDefault("ticket", ""));
    }

    /** Returns the header value, an RFC 9651 item. */
    public String format() {
        return StructuredField.quote(transaction.value()) + ";cluster=" + StructuredField.quote(cluster) + ";ticket="
                + StructuredField.quote(ticket);
    }

    /** Omits the ticket. */
    @Override
    public String toString() {
        return "TicketContext[" + transaction + "]";
    }
}

package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.StructuredField;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The instances that hold a transaction open for the work that precedes a call. It spares the callee a query of its database.
 *
 * @param holders all of them, each as {@link #entry}
 * @param serial whether the transaction does nothing else during the call, so that no further instance can begin to hold it
 */
public record HolderList(List<String> holders, boolean serial) {

    /** The list of a transaction that has just begun. */
    public static final HolderList EMPTY = new HolderList(List.of(), true);

    /** A longer list is not sent, which keeps the header short. */
    public static final int MAX_SIZE = 8;

    private static final String HOLDERS = "held-by";
    private static final String SERIAL = "serial";

    public HolderList {
        holders = List.copyOf(holders);
    }

    public static String entry(String participant, String instance) {
        return participant + "/" + instance;
    }

    /** Returns null if the caller has sent no list. */
    static @Nullable HolderList from(Map<String, Object> parameters) {
        return parameters.get(HOLDERS) instanceof String text
                ? new HolderList(
                        text.isEmpty() ? List.of() : List.of(text.split(" ", -1)),
                        Boolean.TRUE.equals(parameters.get(SERIAL)))
                : null;
    }

    /** Returns the parameters to append to the header. */
    String format() {
        return ";" + HOLDERS + "=" + StructuredField.quote(String.join(" ", holders)) + (serial ? ";" + SERIAL : "");
    }

    public List<String> instancesOf(ParticipantName participant) {
        String prefix = entry(participant.value(), "");
        return holders.stream()
                .filter(holder -> holder.startsWith(prefix))
                .map(holder -> holder.substring(prefix.length()))
                .toList();
    }

    /**
     * Whether no other instance of the participant can hold work that the call must see. A concurrent call may begin to hold the
     * transaction at any instance, unless it finds a holder and is forwarded to that.
     */
    public boolean excludesOthers(ParticipantName participant, String instance) {
        List<String> instances = instancesOf(participant);
        return instances.isEmpty() ? serial : instances.equals(List.of(instance));
    }
}

package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.protocol.TransactionHeader;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * The response header {@code Vary: Concordat-Transaction}. It distinguishes a participant from a server without the
 * starter even behind a proxy that removes unknown headers or trailers.
 */
public final class ParticipantMarker {

    public static final String NAME = "Vary";
    public static final String VALUE = TransactionHeader.NAME;

    private ParticipantMarker() {}

    /** Returns whether these values of {@link #NAME} contain the marker. */
    public static boolean isIn(Collection<String> values) {
        return values.stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .anyMatch(name -> name.strip().equalsIgnoreCase(VALUE));
    }
}

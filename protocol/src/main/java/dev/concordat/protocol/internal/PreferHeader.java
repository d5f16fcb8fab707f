package dev.concordat.protocol.internal;

import java.util.List;
import java.util.stream.Stream;

/** The header {@value #NAME} of a commit request (RFC 7240). A coordinator ignores the preferences that it does not know. */
public final class PreferHeader {

    public static final String NAME = "Prefer";

    /** Reduces the response to the id and the status. */
    public static final String MINIMAL = "return=minimal";

    /** Stands for {@link ReceiptTotals#required}. It is here because a proxy may remove every {@code Concordat-} header. */
    public static final String RECEIPTS_REQUIRED = "receipts=required";

    private PreferHeader() {}

    /** Whether one of the header's values lists this preference. */
    public static boolean contains(List<String> values, String preference) {
        return values.stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .anyMatch(listed -> listed.strip().equalsIgnoreCase(preference));
    }
}

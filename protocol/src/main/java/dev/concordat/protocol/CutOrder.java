package dev.concordat.protocol;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: the part of a {@link PollOrder} that concerns a cut. An order may arrive twice, late or not at all.
 *
 * @param id identifies the snapshots, which all readers share
 * @param readers the {@link CutView#cut()} of each reader to open or to release
 * @param timeout when the instance releases the snapshots without an order, counted from receipt
 * @param restorePoint the name, for {@link #RESTORE_POINT}
 */
public record CutOrder(
        String id,
        List<String> readers,
        Duration timeout,
        @Nullable String restorePoint) {

    /** The header by which a poll consents to these orders, with the value {@link #CONSENT}. */
    public static final String CONSENT_HEADER = "Concordat-Snapshots";

    /** The value of {@link #CONSENT_HEADER}. */
    public static final String CONSENT = "?1";

    /** Action: take a new snapshot of every database, and send a {@link CutResult}. */
    public static final String SNAPSHOT = "snapshot";

    /** Action: release the readers, and the snapshots with the last one. It has no result. */
    public static final String RELEASE = "release";

    /** Action: create a restore point in the server of every database, and send a {@link CutResult}. */
    public static final String RESTORE_POINT = "restore-point";

    public CutOrder {
        readers = List.copyOf(readers);
    }
}

package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import dev.concordat.participant.internal.jdbc.dialect.RowVersions;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that had committed when the application read rows whose values are unknown.
 *
 * @param origin see {@link Origin#session}
 * @param snapshot see {@link RowVersions#snapshot}
 * @param time the {@link System#nanoTime} after the read
 */
record Baseline(long origin, String snapshot, long time) {

    /** Returns null if the product does not number the versions of rows. */
    static @Nullable Baseline take(Connection physical, RowLockSql sql, long origin) throws SQLException {
        RowVersions versions = sql.versions().orElse(null);
        String snapshot = versions == null ? null : versions.snapshot(physical);
        return snapshot == null ? null : new Baseline(origin, snapshot, System.nanoTime());
    }

    /** Returns this as the baseline of a read that has just returned. */
    Baseline afterRead() {
        return new Baseline(origin, snapshot, System.nanoTime());
    }

    boolean follows(TransactionTrace.Moment read) {
        return time - read.time() > 0;
    }
}

package dev.concordat.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Wire record: the snapshot of one database in a cut, or its restore point.
 *
 * @param database the {@link DatabaseRef#id()}
 * @param handle what the participant needs to read the snapshot, opaque to others; for a restore point, its WAL position
 * @param name the {@link DatabaseRef#name()}
 * @param export the result of {@code pg_export_snapshot()}; absent if the database cannot export
 * @param instance the only instance that can read the snapshot, because it holds the connection; absent if any can
 */
public record DatabaseSnapshot(
        String participant,
        String database,
        String handle,
        @Nullable String name,
        @Nullable String export,
        @Nullable String instance) {}

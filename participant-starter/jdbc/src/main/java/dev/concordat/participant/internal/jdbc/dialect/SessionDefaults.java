package dev.concordat.participant.internal.jdbc.dialect;

/**
 * How a session begins its transactions. Levels are those of {@link java.sql.Connection}.
 *
 * @param isolation the session's level
 * @param conflictLevel the lowest level at which the server detects that a write conflicts with a plain read
 * @param readOnly whether a setting of the session or its role makes them read-only
 */
public record SessionDefaults(int isolation, int conflictLevel, boolean readOnly) {}

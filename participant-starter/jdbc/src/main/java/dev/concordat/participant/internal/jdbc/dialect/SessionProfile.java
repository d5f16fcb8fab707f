package dev.concordat.participant.internal.jdbc.dialect;

import java.util.Map;

/**
 * How a session runs the statements that it receives. Only sessions with the same schema, role and declared settings can replace each other.
 *
 * @param schema where unqualified names lead: the database and the effective search path
 * @param role the role whose privileges apply
 * @param isolation the session's level as in {@link java.sql.Connection}; zero if it is not the pool's default
 * @param settings the values of the variables that the application has declared
 */
public record SessionProfile(String schema, String role, int isolation, Map<String, String> settings) {

    public SessionProfile(String schema, String role, int isolation) {
        this(schema, role, isolation, Map.of());
    }

    public SessionProfile withSettings(Map<String, String> values) {
        return new SessionProfile(schema, role, isolation, values);
    }

    public boolean hasSameTenant(SessionProfile other) {
        return schema.equals(other.schema) && role.equals(other.role) && settings.equals(other.settings);
    }

    /** Returns the profile of a session whose isolation level the application has chosen. */
    public SessionProfile withoutIsolation() {
        return new SessionProfile(schema, role, 0, settings);
    }
}

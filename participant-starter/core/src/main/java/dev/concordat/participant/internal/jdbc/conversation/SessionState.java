package dev.concordat.participant.internal.jdbc.conversation;

import org.jspecify.annotations.Nullable;

/**
 * The session state that outlives a transaction and that the application has set through its connection.
 *
 * @param schema the schema set by {@code setSchema}; null if none was set
 * @param modified whether any other state was set
 */
public record SessionState(@Nullable String schema, boolean modified) {

    public static final SessionState INITIAL = new SessionState(null, false);

    public boolean isSet() {
        return schema != null || modified;
    }

    public SessionState withSchema(@Nullable String name) {
        return new SessionState(name, modified);
    }

    public SessionState asModified() {
        return new SessionState(schema, true);
    }
}

package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import org.jspecify.annotations.Nullable;

/**
 * The session state that outlives a transaction and that the application has set through its connection.
 *
 * @param schema the schema set by {@code setSchema}; null if none was set
 * @param catalog the catalog set by {@code setCatalog}; null if none was set
 * @param modified whether SQL has set state that cannot be repeated in another session
 */
public record SessionState(
        @Nullable String schema, @Nullable String catalog, boolean modified) {

    public static final SessionState INITIAL = new SessionState(null, null, false);

    public boolean hasSchema() {
        return schema != null || catalog != null;
    }

    public boolean isSet() {
        return !equals(INITIAL);
    }

    /** Whether closing the connection would leave some of this state in its session. */
    public boolean survivesCloseOf(BorrowedConnection connection) {
        return modified || (isSet() && !connection.restoresSchema());
    }

    public SessionState withSchema(@Nullable String name) {
        return new SessionState(name, catalog, modified);
    }

    public SessionState withCatalog(@Nullable String name) {
        return new SessionState(schema, name, modified);
    }

    public SessionState asModified() {
        return new SessionState(schema, catalog, true);
    }
}

package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.dialect.Sql;

/** Which physical connection is behind an application's connection. */
sealed interface Attachment {

    default Attachment afterUse() {
        return this;
    }

    /** The one that the application has borrowed. */
    record Own() implements Attachment {}

    /** That of a held transaction, for one unit of work. */
    record Held() implements Attachment {}

    /**
     * None that a statement has used, so there is nothing to inspect.
     *
     * @param check runs before the first use
     */
    record Lazy(Sql.Action check, Attachment afterUse) implements Attachment {}

    /** One that was fetched for work outside the held transaction, after the application's own was given up. */
    record Replacement() implements Attachment {}
}

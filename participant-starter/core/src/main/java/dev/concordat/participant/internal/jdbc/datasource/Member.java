package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;

/** One database, reached through one DataSource. */
public record Member(PhaseTwoDatabase connections, ParticipatingDatabase database, DatabaseChecker doctor) {

    public String source() {
        return database.source();
    }
}

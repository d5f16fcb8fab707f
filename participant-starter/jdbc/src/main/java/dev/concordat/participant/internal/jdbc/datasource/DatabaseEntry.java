package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;

/** One database, reached through one DataSource. */
public record DatabaseEntry(
        PhaseTwoPool connections, ParticipatingDatabase database, DatabaseChecker checker, SettingsGuard guard) {

    public String source() {
        return database.source();
    }

    HeldTransactions held() {
        return database.resource().held();
    }
}

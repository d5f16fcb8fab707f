package dev.concordat.participant.internal.jdbc.mysql;

import java.util.concurrent.atomic.AtomicBoolean;

/** What the branches of one schema share. Each part is thread-safe. */
record XaSchema(
        MySqlDatabase database,
        TableEngines engines,
        XaRecover xaRecover,
        DetachedBranches detached,
        XaWarnings warnings,
        AtomicBoolean readsRollbacksAtStart) {}

package dev.concordat.participant;

/** Selects when the participants of a global transaction prepare their work. */
public enum Prepare {
    /** Uses {@link #ON_REQUEST}, and in a saga {@link #ON_RETURN}. */
    DEFAULT,

    /**
     * Prepares each local transaction when it ends. This is the fastest mode and holds no connection. PostgreSQL hides
     * prepared writes, so later calls can neither see nor update what earlier calls wrote.
     */
    ON_RETURN,

    /**
     * Prepares when the global transaction commits (a <em>conversation</em>). Later calls continue in the same local
     * transaction and see earlier writes. This holds one connection per participant and database, and adds a voting
     * round to the commit.
     */
    ON_REQUEST
}

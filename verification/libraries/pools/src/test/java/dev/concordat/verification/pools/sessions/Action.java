package dev.concordat.verification.pools.sessions;

/** What a step does. A step that needs a connection borrows one if none is open. */
enum Action {
    QUERY(5),
    /** Runs a query that its connection prepares only once. */
    REUSED_QUERY(4),
    WRITE(3),
    /** Runs an insert that its connection prepares only once. */
    REUSED_WRITE(6),
    /** Inserts a row, and reads it by its generated key. */
    WRITE_WITH_KEY(2),
    BATCH(2),
    /** Violates a constraint. */
    FAILING_WRITE(1),
    SHOW(10),
    /** Queries the isolation level at which statements run. */
    SHOW_ISOLATION(3),
    GET_ISOLATION(1),
    /** Calls the getters of the connection. */
    INSPECT(2),
    SET(5),
    /** Sets a variable to a parameter: by {@code set_config} on PostgreSQL, and by a prepared {@code SET} on MySQL. */
    SET_CONFIG(5),
    SET_LOCAL(3),
    RESET(1),
    SET_SCHEMA(2),
    SET_CATALOG(2),
    READ_ONLY(2),
    READ_WRITE(3),
    /** The step's value is the level. */
    SET_ISOLATION(1),
    /** Switches auto-commit off. */
    BEGIN(8),
    COMMIT(6),
    ROLLBACK(3),
    /** Switches auto-commit on. */
    AUTO_COMMIT(6),
    SAVEPOINT(5),
    ROLLBACK_TO_SAVEPOINT(8),
    RELEASE_SAVEPOINT(2),
    CLOSE(7),
    /** Closes the connection, and ends the call with a success. */
    RETURN(7),
    /** Closes the connection, and ends the call with a failure, which undoes its work. */
    THROW(1),
    /** Makes the following connections those of another tenant, if the {@link Stack} chooses one. */
    SWITCH_TENANT(6);

    /** How often the generator proposes the action. */
    final int weight;

    Action(int weight) {
        this.weight = weight;
    }

    boolean writes() {
        return this == WRITE
                || this == REUSED_WRITE
                || this == WRITE_WITH_KEY
                || this == BATCH
                || this == FAILING_WRITE;
    }

    boolean undoes() {
        return this == ROLLBACK || this == ROLLBACK_TO_SAVEPOINT || this == THROW || this == FAILING_WRITE;
    }

    /** Whether it changes a variable by SQL. */
    boolean assigns() {
        return this == SET || this == SET_CONFIG || this == SET_LOCAL || this == RESET;
    }

    boolean callsSetter() {
        return this == SET_SCHEMA || this == SET_CATALOG;
    }

    boolean endsCall() {
        return this == RETURN || this == THROW;
    }

    boolean closes() {
        return this == CLOSE || endsCall();
    }
}

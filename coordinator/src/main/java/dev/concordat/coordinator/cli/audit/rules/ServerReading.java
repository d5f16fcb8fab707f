package dev.concordat.coordinator.cli.audit.rules;

/** The settings and state of a whole database server. */
public sealed interface ServerReading permits PostgresServerReading, MySqlServerReading {

    /** Returns a key that is equal for the databases of one server. */
    String server();
}

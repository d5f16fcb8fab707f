package dev.concordat.coordinator.cli.audit.rules;

import dev.concordat.protocol.internal.ReplicationRisk;
import java.util.List;

/** The settings and state of a whole database server. */
public sealed interface ServerReading permits PostgresServerReading, MySqlServerReading {

    /** Returns a key that is equal for the databases of one server. */
    String server();

    List<ReplicationRisk> replicationRisks();
}

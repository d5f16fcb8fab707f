package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a server's {@code max_prepared_transactions} is below what this instance's connection pools can use. It is no
 * reason to fail the start: branches wait for a slot. Not thread-safe.
 */
public final class SlotCapacity {

    private static final Logger LOG = LoggerFactory.getLogger(SlotCapacity.class);

    private final int reserve;
    private final Set<Demand> reported = new HashSet<>();

    /** The connections that some DataSources can open to a server, and the slots that it has. */
    private record Demand(String sources, int connections, int slots) {

        Demand plus(Demand other) {
            return new Demand(sources + ", " + other.sources, connections + other.connections, slots);
        }
    }

    /** {@code reserve} slots are never used. */
    public SlotCapacity(int reserve) {
        this.reserve = reserve;
    }

    /** Compares the pool sizes with the result of each database's last check, and logs each finding once. */
    void check(List<DatabaseEntry> members) {
        Map<String, Demand> servers = new HashMap<>();
        for (DatabaseEntry entry : members) {
            DatabaseStatus status = entry.checker().lastStatus();
            if (status != null) {
                Demand demand = new Demand(entry.source(), entry.connections().applicationPoolSize(), status.slots());
                entry.database()
                        .metadata()
                        .ifPresent(metadata ->
                                servers.merge(metadata.database().serverProcessKey(), demand, Demand::plus));
            }
        }
        for (Demand demand : servers.values()) {
            if (demand.slots() < Math.max(demand.connections(), reserve + 1) && reported.add(demand)) {
                warn(demand);
            }
        }
    }

    private void warn(Demand demand) {
        if (demand.slots() == 0) {
            LOG.warn(
                    "max_prepared_transactions is 0, so only @TccBranch methods can write in a global transaction, and any other"
                            + " write aborts it. For those writes, set it to 200 in postgresql.conf and restart PostgreSQL,"
                            + " dataSources={}",
                    demand.sources());
            return;
        }
        LOG.warn(
                "max_prepared_transactions is too low for the connection pools, so branches will wait for a slot or be"
                        + " rejected as overloaded. In postgresql.conf, set it to at least the sum of the pool sizes of"
                        + " all instances that use this server plus concordat.participant.slot-reserve, and restart"
                        + " PostgreSQL, dataSources={}, max_prepared_transactions={}, connections={},"
                        + " neededByThisInstance={}",
                demand.sources(),
                demand.slots(),
                demand.connections(),
                demand.connections() + reserve);
    }
}

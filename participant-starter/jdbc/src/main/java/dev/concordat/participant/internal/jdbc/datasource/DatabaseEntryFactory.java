package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.database.AdmissionCheck;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.DurabilityPolicy;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/** Creates the phase-two connections, the resource and the checks of a database. Thread-safe. */
final class DatabaseEntryFactory {

    private final Dialects dialects;
    private final DataSourceRegistry.ResourceFactory resources;
    private final DataSourceRegistry.Settings settings;
    private volatile boolean refusesSharedPools;
    private volatile BooleanSupplier prepareOptional = () -> false;
    private volatile DurabilityPolicy durability = DurabilityPolicy.STRICT;

    DatabaseEntryFactory(
            Dialects dialects, DataSourceRegistry.ResourceFactory resources, DataSourceRegistry.Settings settings) {
        this.dialects = dialects;
        this.resources = resources;
        this.settings = settings;
    }

    DatabaseEntry create(String source, DataSource leaf, AdmissionCheck admission) {
        PhaseTwoPool connections = new PhaseTwoPool(source, leaf, settings.poolSize(), settings.connectionTimeout());
        checkSharing(source, connections);
        ParticipatingDatabase database = new ParticipatingDatabase(
                source,
                connections.dataSource(),
                connections::reconnect,
                dialects,
                phaseTwo -> resources.resource(phaseTwo, connections.applicationPoolSize()),
                admission);
        database.watch().configure(connections.probe(dialects), connections::reconnect);
        DatabaseChecker checker = new DatabaseChecker(
                connections.forStatus(database.watch()::hasLongWaits),
                database.resource().owner(),
                () -> !prepareOptional.getAsBoolean());
        SettingsGuard guard = new SettingsGuard(database, () -> checker.checkSettings(durability), System::nanoTime);
        return new DatabaseEntry(connections, database, checker, guard);
    }

    void setDurability(DurabilityPolicy policy) {
        durability = policy;
    }

    void setPrepareOptional(BooleanSupplier condition) {
        prepareOptional = condition;
    }

    void refuseSharedPools(List<DatabaseEntry> existing) {
        refusesSharedPools = true;
        existing.forEach(entry -> checkSharing(entry.source(), entry.connections()));
    }

    private void checkSharing(String source, PhaseTwoPool connections) {
        if (refusesSharedPools && connections.isShared()) {
            throw new InvalidSettingException(
                    "The DataSource '" + source
                            + "' is not a supported pool, so open consistent reads could take all its"
                            + " connections. Snapshots are therefore refused on it.",
                    PhaseTwoPool.REMEDY + " Or set concordat.participant.snapshots=false.");
        }
    }
}

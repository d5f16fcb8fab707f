package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.internal.jdbc.datasource.DataSourceChain;
import dev.concordat.participant.internal.jdbc.datasource.ReservePool;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.TableSql;
import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.jdbc.purge.PurgeSource;
import dev.concordat.participant.internal.jdbc.table.FeatureTables;
import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.spring.annotation.GlobalTransactionalAdvisor;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.spring.settings.TrainingRun;
import dev.concordat.participant.internal.support.DaemonThreads;
import dev.concordat.participant.internal.transaction.context.ExemptWrites;
import dev.concordat.participant.internal.transaction.context.PersistenceContexts;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import dev.concordat.protocol.ParticipantName;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/** Opens the table of idempotency keys when it is first needed, and purges it from then on. Thread-safe. */
public final class KeyDatabase implements SmartInitializingSingleton, DisposableBean, PurgeSource {

    private static final Logger LOG = LoggerFactory.getLogger(KeyDatabase.class);
    private static final String REMEDY =
            "Set concordat.idempotency.data-source to the name of a participating DataSource bean of one PostgreSQL, MySQL or MariaDB database.";

    private final ConfigurableListableBeanFactory beans;
    private final ParticipantName participant;
    private final List<ParticipantName> purged;
    private final @Nullable String dataSourceName;
    private final Optional<Duration> retention;
    private final boolean mayCreate;
    private final BackgroundWork background = new BackgroundWork(1);
    private final SingletonSupplier<Optional<KeyTable>> store =
            SingletonSupplier.of(() -> ExemptWrites.call(this::open));
    private volatile List<Purge<?>> purges = List.of();
    private volatile @Nullable ReservePool reserve;

    /**
     * Creates an instance.
     *
     * @param dataSourceName null for the only or primary DataSource
     * @param retention empty to keep all keys
     * @param purged the participants whose keys expire here
     * @param mayCreate whether the starter may create tables
     */
    public KeyDatabase(
            ConfigurableListableBeanFactory beans,
            ParticipantName participant,
            @Nullable String dataSourceName,
            Optional<Duration> retention,
            List<ParticipantName> purged,
            boolean mayCreate) {
        this.beans = beans;
        this.participant = participant;
        this.purged = purged;
        this.dataSourceName = dataSourceName;
        this.retention = retention;
        this.mayCreate = mayCreate;
    }

    @Override
    public void afterSingletonsInstantiated() {
        beans.getBeanProvider(ResourceRegistry.class)
                .ifAvailable(resources -> resources.addStateless(new KeySteps(this)));
        if (beans.getBean(GlobalTransactionalAdvisor.class).hasIdempotencyKeys()) {
            try {
                var unused = store.obtain();
            } catch (DataAccessException e) {
                LOG.warn(
                        "Could not check the table concordat_idempotency yet. Calls with a key fail until it is reachable, problem={}",
                        e.toString());
            } catch (RuntimeException e) {
                TrainingRun.tolerate(e);
            }
        }
    }

    ConfigurableListableBeanFactory beans() {
        return beans;
    }

    /** Deletes the keys of all finished calls, for tests. */
    public void clear() {
        purge(store(), participant, Duration.ZERO).finishPass();
    }

    private Purge<?> purge(KeyTable keys, ParticipantName name, Duration age) {
        return keys.purge(name, Objects.requireNonNullElse(dataSourceName, "the primary one"), age);
    }

    @Override
    public List<Purge<?>> purges() {
        return purges;
    }

    KeyTable store() {
        return store.obtain()
                .orElseThrow(() -> new InvalidSettingException(
                        "Idempotency keys cannot be stored in this kind of database.", REMEDY));
    }

    /** Uses another thread, because the caller's may select a tenant's schema, and all instances must find one table. */
    private Optional<KeyTable> open() {
        DataSource dataSource = dataSource();
        PersistenceContexts.releaseConnections();
        try {
            Optional<KeyTable> opened = CompletableFuture.supplyAsync(
                            () -> ExemptWrites.call(() -> open(dataSource)),
                            task -> DaemonThreads.start("concordat-idempotency-table", task))
                    .join();
            opened.ifPresent(keys -> retention.ifPresent(age -> {
                purges = purged.stream()
                        .<Purge<?>>map(name -> purge(keys, name, age))
                        .toList();
                background.repeat("purge idempotency keys", Purge.TICK, () -> purges.forEach(Purge::runIfDue));
            }));
            return opened;
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Returns empty for an unsupported product, so that a test with an embedded database can still start. */
    private Optional<KeyTable> open(DataSource dataSource) {
        try (Connection connection = BorrowedConnection.autoCommitting(dataSource)) {
            TableSql dialect =
                    new Dialects().ofProduct(connection).map(Dialect::tables).orElse(null);
            if (dialect == null) {
                return Optional.empty();
            }
            String table = new FeatureTables(connection, dialect).require("idempotency", "Idempotency keys", mayCreate);
            return Optional.of(new KeyTable(
                    transactions(dataSource, connection.getTransactionIsolation()),
                    dialect,
                    table,
                    participant.value()));
        } catch (SQLException e) {
            throw new CannotGetJdbcConnectionException("Could not look up the table concordat_idempotency", e);
        }
    }

    private KeyTransactions transactions(DataSource dataSource, int isolation) throws SQLException {
        ReservePool pool = reserve;
        if (pool == null) {
            pool = ReservePool.of("concordat-idempotency", dataSource).orElse(null);
            reserve = pool;
        }
        if (pool == null) {
            return new KeyTransactions(dataSource, isolation);
        }
        try (Connection connection = pool.dataSource().getConnection()) {
            return new KeyTransactions(dataSource, isolation, pool.dataSource(), connection.getTransactionIsolation());
        }
    }

    private DataSource dataSource() {
        DataSource found;
        try {
            found = StringUtils.hasText(dataSourceName)
                    ? beans.getBean(dataSourceName, DataSource.class)
                    : beans.getBean(DataSource.class);
        } catch (BeansException e) {
            throw new InvalidSettingException("Idempotency keys need a DataSource: " + e.getMessage() + ".", REMEDY);
        }
        if (DataSourceChain.isRouting(found) || !DataSourceChain.enlists(found)) {
            throw new InvalidSettingException(
                    "Idempotency keys cannot be stored in a routing or excluded DataSource.", REMEDY);
        }
        return found;
    }

    @Override
    public void destroy() {
        background.close();
        Optional.ofNullable(reserve).ifPresent(ReservePool::close);
    }
}

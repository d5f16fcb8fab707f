package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.BranchEnlistment;
import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enlists the sources of a router one by one, below the router, as if each were a bean named {@code router[key]}. This suits
 * a router whose sources change at run time, or that manages their transactions itself. Thread-safe.
 */
public final class RoutedSources {

    private static final Logger LOG = LoggerFactory.getLogger(RoutedSources.class);

    private final Exclusions exclusions;
    private final Supplier<DataSourceRegistry> registry;
    private final BranchEnlistment enlistment;
    private final EnlistmentStatus status;
    private final UnsupportedDataSources unsupported;

    /** A router returns true from {@code isWrapperFor} of this type once its sources are handled here. */
    public interface Router {}

    /** The place of one source in a router. */
    public interface Source {

        String key();

        /** Returns what the router takes this source's connections from. */
        DataSource get();

        /** Makes the router take this source's connections from the wrapper. */
        void set(DataSource wrapper);
    }

    RoutedSources(
            Exclusions exclusions,
            Supplier<DataSourceRegistry> registry,
            BranchEnlistment enlistment,
            EnlistmentStatus status,
            UnsupportedDataSources unsupported) {
        this.exclusions = exclusions;
        this.registry = registry;
        this.enlistment = enlistment;
        this.status = status;
        this.unsupported = unsupported;
    }

    /** Whether the router bean is excluded as a whole. */
    public boolean isExcluded(String router) {
        return exclusions.excludes(router);
    }

    /** Announces that the router may gain participating sources at any time. */
    public void expectSources(String router) {
        status.markParticipating(router);
        registry.get().databases().expectAdditions();
    }

    /** Whether {@link #add} has wrapped this DataSource, or it participates as a bean. */
    public static boolean isHandled(DataSource dataSource) {
        return TypedDataSource.untyped(dataSource) instanceof EnlistingDataSource
                || dataSource instanceof NonParticipatingSource;
    }

    /** Whether the connection comes from a source that {@link #isHandled}. */
    public static boolean isHandled(Connection connection) throws SQLException {
        return EnlistingDataSource.enlists(connection) || connection.isWrapperFor(NonParticipatingSource.class);
    }

    /**
     * Registers and wraps a source.
     *
     * @param required whether a database that cannot participate fails the startup. Otherwise only global transactions are
     *     refused there, because the application may use it outside them
     */
    public void add(String router, Source source, boolean required) {
        String name = nameOf(router, source.key());
        DataSource target = source.get();

        if (exclusions.excluded().contains(name)) {
            status.markExcluded(name);
            source.set(new NonParticipatingSource(
                    target,
                    NonParticipatingSource.decorate(enlistment, "the DataSource '" + name + "' is excluded", target)));
            return;
        }

        Optional<DataSource> refusing = TypedDataSource.untyped(target) instanceof RefusingDataSource
                ? Optional.of(target)
                : unsupported.inspect(name, target);
        if (refusing.isPresent()) {
            status.markExcluded(name);
            source.set(new NonParticipatingSource(target, refusing.get()));
        } else if (EnlistmentStatus.isEmbedded(List.of(DataSourceChain.withoutPool(target)))) {
            source.set(new NonParticipatingSource(target, status.wrapEmbedded(name, target)));
        } else {
            expectSources(router);
            enlist(name, source, target, required);
        }
    }

    /** Starts the recovery in a source that the application uses before the router has it. {@link #add} follows later. */
    public void recoverEarly(String router, String key, DataSource pool) {
        String name = nameOf(router, key);
        if (!isExcluded(router)
                && !exclusions.excluded().contains(name)
                && unsupported.inspect(name, pool).isEmpty()
                && !EnlistmentStatus.isEmbedded(List.of(DataSourceChain.withoutPool(pool)))) {
            expectSources(router);
            registry.get().registerRouted(name, pool, reportedByAdd -> {});
        }
    }

    private static String nameOf(String router, String key) {
        return router + "[" + key + "]";
    }

    /** Wraps first, so that no connection escapes. Until the database is registered, its branches are refused. */
    private void enlist(String name, Source source, DataSource target, boolean required) {
        source.set(new EnlistingDataSource(target, enlistment, name));
        registry.get().registerRouted(name, target, required ? null : problem -> refuse(name, source, target, problem));
    }

    private static void refuse(String name, Source source, DataSource target, String problem) {
        LOG.warn(
                "A source of a routing DataSource cannot participate, so a global transaction that uses it is"
                        + " refused, dataSource={}, problem={}",
                name,
                problem);
        source.set(new NonParticipatingSource(target, new RefusingDataSource(target, name, problem)));
    }
}

package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;

/**
 * Finds the instance that holds a local transaction open. The database sessions reveal the instance's name, and the
 * coordinators return its URL.
 */
public final class JdbcHolderLocator implements HolderLocator {

    private static final Logger LOG = LoggerFactory.getLogger(JdbcHolderLocator.class);
    private static final Duration BUDGET = Duration.ofSeconds(5);
    private static final int MAX_CACHED = 1_000;
    private static final Duration CACHE_TTL = Duration.ofSeconds(10);

    private final ParticipantName participant;
    private final Supplier<@Nullable DataSourceRegistry> dataSources;
    private final Supplier<CoordinatorClient> coordinators;
    private final ExpiringCache<String, Holder> cache = new ExpiringCache<>(MAX_CACHED, CACHE_TTL, System::nanoTime);

    public JdbcHolderLocator(
            ParticipantName participant,
            Supplier<@Nullable DataSourceRegistry> dataSources,
            Supplier<CoordinatorClient> coordinators) {
        this.participant = participant;
        this.dataSources = dataSources;
        this.coordinators = coordinators;
    }

    private List<DatabaseEntry> entries() {
        DataSourceRegistry registry = dataSources.get();
        return registry == null ? List.of() : registry.entries();
    }

    @Override
    public boolean isHeldLocally(TransactionId transaction) {
        return entries().stream().anyMatch(entry -> entry.held().holds(transaction));
    }

    @Override
    public boolean hasEndedLocally(TransactionId transaction) {
        return entries().stream().anyMatch(entry -> entry.held().hasEnded(transaction));
    }

    @Override
    public boolean isOnlyCandidate(HolderList list) {
        return entries().stream()
                .allMatch(entry -> list.excludesOthers(participant, entry.held().instance()));
    }

    @Override
    public Optional<Holder> findListedHolder(HolderList list) {
        List<String> instances = list.instancesOf(participant);
        return instances.size() == 1 && !isOnlyCandidate(list)
                ? Optional.of(findInstance(instances.get(0)))
                : Optional.empty();
    }

    @Override
    public Optional<Holder> findRemoteHolder(TransactionId transaction) {
        return search(transaction, false);
    }

    /**
     * If the list names no instance of this participant, no earlier work is held here. Only a concurrent first call could be
     * missed, and such calls can reach two instances anyway.
     */
    @Override
    public Optional<Holder> findRemoteHolder(TransactionId transaction, HolderList list) {
        return search(transaction, list.instancesOf(participant).isEmpty());
    }

    /** Queries the unreachable databases last, because each takes the whole connection timeout. */
    private Optional<Holder> search(TransactionId transaction, boolean maySkipUnreachable) {
        List<ParticipatingDatabase> databases = new ArrayList<>();
        List<ParticipatingDatabase> unreachable = new ArrayList<>();
        entries().forEach(entry -> (entry.database().hasFailedScan() ? unreachable : databases).add(entry.database()));
        if (!maySkipUnreachable) {
            databases.addAll(unreachable);
        }
        DataAccessException failure = null;
        for (ParticipatingDatabase database : databases) {
            try {
                database.ensureFence();
                Optional<String> sessionMark = database.resource().findRemoteHolder(transaction);
                if (sessionMark.isPresent()) {
                    return Optional.of(holder(sessionMark.get()));
                }
            } catch (DataAccessException e) {
                LOG.debug("Could not search a database for the holder, dataSource={}", database.source(), e);
                failure = e;
            }
        }
        if (failure != null && !maySkipUnreachable) {
            throw failure;
        }
        return Optional.empty();
    }

    /** {@code sessionMark} is an instance name, truncated to fit into the name of a database session. */
    private Holder holder(String sessionMark) {
        return cache.get(sessionMark).orElseGet(() -> lookUp(sessionMark));
    }

    @Override
    public void markReachable(Holder holder) {
        cache.put(HeldTransactions.sessionMark(holder.instance()), holder);
    }

    private Holder lookUp(String sessionMark) {
        return coordinators.get().participants().instances(participant, BUDGET).entrySet().stream()
                .filter(instance -> HeldTransactions.isSessionMarkOf(sessionMark, instance.getKey()))
                .findFirst()
                .map(instance -> new Holder(instance.getKey(), baseUrl(instance.getValue())))
                .orElseGet(() -> new Holder(sessionMark, null));
    }

    /** Returns the application's base URL from a registered URL. */
    private static @Nullable URI baseUrl(String url) {
        if (url.isEmpty()) {
            return null;
        }
        try {
            return URI.create(url.endsWith(URL_SUFFIX) ? url.substring(0, url.length() - URL_SUFFIX.length()) : url);
        } catch (IllegalArgumentException e) {
            LOG.warn("The registered URL of another instance is malformed, url={}", url);
            return null;
        }
    }

    @Override
    public Holder findInstance(String instance) {
        return holder(HeldTransactions.sessionMark(instance));
    }
}

package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.SettingsReport;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.protocol.internal.ReplicationRisk;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.dao.DataAccessException;

/**
 * Refuses new branches while a database's settings can lose or expose them. A branch needs a recent result from the server
 * that it runs on, and otherwise checks the settings itself. Thread-safe.
 */
public final class SettingsGuard {

    private static final Logger LOG = LoggerFactory.getLogger(SettingsGuard.class);

    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** How long a result holds while later checks fail or do not run. */
    static final Duration MAX_AGE = Duration.ofSeconds(30);

    private final ParticipatingDatabase database;
    private final Supplier<SettingsReport> settings;
    private final LongSupplier nanos;
    private final Object branchCheck = new Object();
    private volatile Result last;

    // Only for the periodic check.
    private boolean suspected;
    private long lastReconnect;

    /** The result of a check that began at {@code nanos}. If it is not {@code conclusive}, the settings are unknown. */
    private record Result(long server, long nanos, SettingsReport report, boolean conclusive) {

        @Nullable
        String refusal() {
            return report.findings().isEmpty()
                    ? null
                    : report.findings().stream()
                            .map(finding -> finding.problem() + ". " + finding.remedy())
                            .collect(Collectors.joining(" "));
        }
    }

    /** {@code settings} queries the database, and {@code nanos} is a monotonic clock. */
    SettingsGuard(ParticipatingDatabase database, Supplier<SettingsReport> settings, LongSupplier nanos) {
        this.database = database;
        this.settings = settings;
        this.nanos = nanos;
        this.lastReconnect = nanos.getAsLong();
        this.last = new Result(0, lastReconnect, new SettingsReport(List.of(), List.of()), false);
    }

    /**
     * Checks for a service that is starting. If the settings cannot be read, it starts and refuses branches.
     *
     * @throws UnfitDatabaseException with a remedy for each finding
     */
    void requireFit() {
        Result result = query();
        if (result.conclusive() && result.refusal() != null) {
            throw new UnfitDatabaseException(result.report().findings());
        }
        store(result);
    }

    /** Checks now. */
    void check() {
        store(query());
    }

    /** Runs the periodic check. Call it from one thread, about once a second. */
    void checkIfDue() {
        Result previous = last;
        boolean current = isCurrent(previous);
        boolean passing = current && previous.refusal() == null;
        if (database.isStandby() || (passing && !suspected && !hasElapsed(INTERVAL, previous.nanos()))) {
            return;
        }
        if (previous.refusal() != null && hasElapsed(INTERVAL, lastReconnect)) {
            // A corrected default of the server or the role reaches only new sessions.
            database.reconnect();
            lastReconnect = nanos.getAsLong();
        }
        Result result = query();
        if (current && !result.conclusive()) {
            return;
        }
        // A finding must appear twice, because a tool's short replication connection looks like a replica.
        suspected = passing && !suspected && result.refusal() != null;
        if (!suspected) {
            store(result);
        }
    }

    /** Returns why no branch may begin, with a remedy; null if one may. A standby prepares nothing, so it is not checked. */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // Branches that have waited for a check share its result.
    String refusal() {
        if (database.isStandby()) {
            return null;
        }
        Result seen = last;
        if (!isCurrent(seen)) {
            synchronized (branchCheck) {
                if (last == seen || last.server() != server()) {
                    check();
                }
            }
        }
        return last.refusal();
    }

    /** Returns the refusal of the last check; null if there is none. Sends nothing. */
    public @Nullable String lastRefusal() {
        return database.isStandby() ? null : last.refusal();
    }

    private boolean isCurrent(Result result) {
        return result.conclusive() && result.server() == server() && !hasElapsed(MAX_AGE, result.nanos());
    }

    private boolean hasElapsed(Duration time, long since) {
        return nanos.getAsLong() - since >= time.toNanos();
    }

    /** Changes with a failover, and with a restart of PostgreSQL. */
    private long server() {
        return database.metadata()
                .map(metadata -> metadata.database().started())
                .orElse(0L);
    }

    private Result query() {
        long server = server();
        long began = nanos.getAsLong();
        try {
            return new Result(server, began, settings.get(), true);
        } catch (DataAccessException e) {
            LOG.debug("Could not check the settings of a database, dataSource={}", database.source(), e);
            Diagnosis unknown = new Diagnosis(
                    "the durability settings could not be checked: "
                            + e.getMostSpecificCause().getMessage(),
                    "Make sure that the database is reachable, and that the user may read its settings and replicas."
                            + " With concordat.participant.asynchronous-replicas=allow, it need not read the replicas.");
            return new Result(server, began, new SettingsReport(List.of(unknown), List.of()), false);
        }
    }

    /** Keeps the result unless a later check has overtaken it, and logs what has changed. */
    private synchronized void store(Result result) {
        Result previous = last;
        if (result.nanos() - previous.nanos() < 0) {
            return;
        }
        last = result;
        result.report().warnings().stream()
                .filter(risk -> !previous.report().warnings().contains(risk))
                .forEach(this::warn);
        // The text of a failure can differ each time.
        boolean stillUnknown = !result.conclusive() && !previous.conclusive() && previous.refusal() != null;
        if (stillUnknown || Objects.equals(result.refusal(), previous.refusal())) {
            return;
        }
        if (result.refusal() == null) {
            LOG.info("A database accepts branches again, dataSource={}", database.source());
        } else {
            LOG.atLevel(result.conclusive() ? Level.ERROR : Level.WARN)
                    .log(
                            "New branches are refused in a database, dataSource={}, problem={}",
                            database.source(),
                            result.refusal());
        }
    }

    private void warn(ReplicationRisk risk) {
        LOG.warn(
                "A failover of this database can leave a global transaction half committed, dataSource={}, problem={}, remedy={}",
                database.source(),
                risk.problem(),
                risk.remedy());
    }
}

package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.jdbc.dialect.DriverView;
import dev.concordat.participant.internal.support.ExpiringCache;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.ExemptWrites;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Applies the policy for writes to a participating DataSource outside any global transaction. No check runs until the
 * application is ready, so schema creation and initial data are exempt. Thread-safe.
 */
public final class OutsideWrites {

    /** The policy for such writes. */
    public enum Mode {
        /** Writes are allowed and not checked. */
        ALLOW,
        /** Writes are allowed, and each call site that writes is logged once, the first few as warnings. */
        WARN,
        /** The server rejects the writes. */
        REFUSE
    }

    private static final Logger LOG = LoggerFactory.getLogger(OutsideWrites.class);
    private static final int MAX_SITES = 1_000;
    private static final int WARNINGS_PER_HOUR = 3;
    private static final Duration LOG_INTERVAL = Duration.ofDays(1);

    /** Requests and tasks may share a call site, so the tasks' warning has its own key. */
    private static final String IN_TASK = "task ";

    private final Mode mode;
    private final CallSites sites;
    private final ContextlessWork contextless;
    private final WarnOnce warned;
    private final WarnOnce hourlyWarnings;
    private final ExpiringCache<String, Long> commitCounts;
    private final SiteSampler sampler;
    private volatile boolean ready;

    /** {@code nanos} is a monotonic clock, used to log a call site again after a day. */
    public OutsideWrites(Mode mode, CallSites sites, LongSupplier nanos, ContextlessWork contextless) {
        this.contextless = contextless;
        this.mode = mode;
        this.sites = sites;
        this.sampler = new SiteSampler(nanos);
        this.warned = new WarnOnce(nanos);
        this.hourlyWarnings = new WarnOnce(Duration.ofHours(1), nanos);
        this.commitCounts = new ExpiringCache<>(MAX_SITES, LOG_INTERVAL, nanos);
    }

    /** Starts applying the policy. */
    public void onApplicationReady() {
        ready = true;
    }

    ContextlessWork contextless() {
        return contextless;
    }

    /** Whether to check this write, or the local transaction that ends with this statement. Only frequent repeats are left out. */
    boolean isSampled(@Nullable String sql) {
        return applies(Mode.WARN)
                && sampler.tryAcquire(Objects.hash(sql, TransactionSynchronizationManager.getCurrentTransactionName()));
    }

    /** Whether the session has to be read-only. */
    boolean areRefused() {
        return applies(Mode.REFUSE);
    }

    private boolean applies(Mode policy) {
        return ready && mode == policy && !ExemptWrites.areActive();
    }

    /** Replaces the server's read-only error with an explanation, if the policy has caused it. */
    SQLException translateFailure(SQLException failure) {
        return areRefused()
                ? new SQLException(
                        "A write outside of any global transaction is refused because"
                                + " concordat.participant.writes-outside=refuse. Call it from a @GlobalTransactional"
                                + " method, or set that property to warn or allow, which commits such writes"
                                + " independently, at "
                                + sites.find(),
                        failure.getSQLState(),
                        failure)
                : failure;
    }

    /** Called when the driver reports that a statement has written. See {@link ContextlessWork#wouldBeRejected} for the argument. */
    void onWrite(BooleanSupplier contextlessTask) {
        if (applies(Mode.WARN)) {
            warn(writeSite(), contextlessTask);
        }
    }

    /**
     * Called before the commit of a local transaction that is not known to have written. Queries the server, with
     * exponential back-off for a call site that only reads: the first, second, fourth, eighth time and so on.
     */
    void beforeCommit(Connection connection, DriverView driver, BooleanSupplier contextlessTask) throws SQLException {
        if (!applies(Mode.WARN)) {
            return;
        }
        String site = writeSite();
        String key = contextlessTask.getAsBoolean() ? IN_TASK + site : site;
        if (warned.hasWarned(key)) {
            return;
        }
        long count = commitCounts.get(key).orElse(0L) + 1;
        commitCounts.put(key, count);
        if (Long.bitCount(count) == 1 && driver.hasWritten(connection)) {
            warn(site, contextlessTask);
        }
    }

    /** When JPA flushes at the commit of a controller's or listener's own transaction, no application code is on the stack. */
    private String writeSite() {
        return sites.findOr(TransactionSynchronizationManager.getCurrentTransactionName());
    }

    private void warn(String site, BooleanSupplier contextlessTask) {
        boolean isNew = warned.tryAcquire(site);
        String inTask = IN_TASK + site;
        if (!warned.hasWarned(inTask) && contextlessTask.getAsBoolean() && warned.tryAcquire(inTask)) {
            LOG.warn(
                    "A write outside of any global transaction is committed independently. Only"
                            + " concordat.threads.contextless-work=warn allows it, because its task has no transaction context. "
                            + ContextlessWork.REMEDY + ", at={}, thread={}",
                    site,
                    Thread.currentThread().getName());
        } else if (isNew && tryAcquireWarning(site)) {
            LOG.warn(
                    "A write outside of any global transaction is committed independently."
                            + " If its caller is in one, check the caller's client: RestClient.create() and new"
                            + " RestTemplate() propagate nothing unless they are beans, so use Spring Boot's injected builder."
                            + " Only if all such writes are intended, set concordat.participant.writes-outside=allow. Beyond "
                            + WARNINGS_PER_HOUR + " in an hour, such call sites are logged at INFO, at={}",
                    site);
        } else if (isNew) {
            LOG.info("A write outside of any global transaction is committed independently, at={}", site);
        }
    }

    /** Frameworks share one further warning, so that bookkeeping such as Spring Modulith's cannot hide the application's writes. */
    private boolean tryAcquireWarning(String site) {
        return sites.isInFramework(site)
                ? hourlyWarnings.tryAcquire()
                : IntStream.range(0, WARNINGS_PER_HOUR).anyMatch(hourlyWarnings::tryAcquire);
    }
}

package dev.concordat.participant.internal.jdbc.fence;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.branch.FenceKind;
import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.branch.PurgeRule;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.DialectPart;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore.ExpiredRow;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore.Position;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the fence table of one database, one batch at a time, as {@link PurgeRule} allows. It scans the rows past the
 * retention from the oldest on and then starts over, so rows that must be kept do not block later ones. Any number of
 * instances may purge the same table. Not thread-safe.
 */
public final class FencePurge {

    private static final Logger LOG = LoggerFactory.getLogger(FencePurge.class);

    private static final int BATCH_SIZE = 500;

    /** The coordinators' default {@code max-lifetime}, and so the longest timeout of a transaction by default. */
    private static final Duration LATE_WORK_WINDOW = Duration.ofHours(1);

    private static final Duration BATCH_PAUSE = Duration.ofMillis(100);
    private static final Duration RETAINED_BATCH_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

    private final DialectPart<FenceStore> table;
    private final Gid.Owner owner;
    private final PurgeRule rule;
    private final Function<List<Inquiry>, Optional<OutcomesResponse>> coordinators;
    private final String source;
    private @Nullable Position position;
    private boolean mayDelete;
    private boolean retainedLogged;
    private @Nullable String reportedProblem;

    /**
     * Creates the purge without touching the database.
     *
     * @param source name of the DataSource bean, for the log
     * @param phaseTwo connections in auto-commit mode that are never bound to a branch
     * @param coordinators sends inquiries; returns empty if there is no usable response
     */
    public FencePurge(
            String source,
            DataSource phaseTwo,
            Gid.Owner owner,
            Duration retention,
            Function<List<Inquiry>, Optional<OutcomesResponse>> coordinators) {
        this.source = source;
        this.table = new DialectPart<>(phaseTwo, Dialect::fence);
        this.owner = owner;
        this.rule = new PurgeRule(owner, retention, LATE_WORK_WINDOW);
        this.coordinators = coordinators;
    }

    /** The pause between two scans: shorter for a short retention. */
    public Duration interval() {
        return Collections.min(List.of(MAX_PAUSE, Collections.max(List.of(RETAINED_BATCH_PAUSE, rule.retention()))));
    }

    /** Processes one batch and returns how long to wait before the next. A lasting problem is logged once. */
    public Duration step() {
        try {
            return mayDelete || checkPrivilege() ? purgeBatch() : interval();
        } catch (RuntimeException e) {
            mayDelete = false;
            return postpone(e.toString());
        }
    }

    private boolean checkPrivilege() {
        Optional<String> grant = table.get().missingDeleteGrant();
        grant.ifPresent(sql -> postpone("this role may not delete rows, so the table grows without limit. Run " + sql
                + ", or set concordat.participant.fence-retention=off"));
        mayDelete = grant.isEmpty();
        return mayDelete;
    }

    private Duration purgeBatch() {
        List<ExpiredRow> entries = table.get().findExpired(owner, rule.retention(), position, BATCH_SIZE);
        List<PurgeRule.Row> rows =
                entries.stream().map(FencePurge::row).filter(Objects::nonNull).toList();
        List<Inquiry> inquiries = rule.inquiries(rows);
        List<BranchKey> purgeable = List.of();
        if (!inquiries.isEmpty()) {
            Optional<OutcomesResponse> response = coordinators.apply(inquiries);
            if (response.isEmpty()) {
                return postpone("no coordinator responded");
            }
            purgeable = rule.purgeable(rows, response.get().outcomes());
            delete(purgeable);
            logRetained(inquiries.size() - purgeable.size());
        }
        reportedProblem = null;
        if (entries.size() < BATCH_SIZE) {
            position = null;
            return interval();
        }
        position = entries.get(BATCH_SIZE - 1).position();
        return purgeable.isEmpty() ? RETAINED_BATCH_PAUSE : BATCH_PAUSE;
    }

    /** Returns null for a malformed or future id, which would make the coordinator reject the inquiries of the whole batch. */
    private static PurgeRule.@Nullable Row row(ExpiredRow expired) {
        Position rowPosition = expired.position();
        try {
            BranchKey key = new BranchKey(
                    TransactionId.parse(rowPosition.transaction()), new BranchId(rowPosition.branch()), null);
            FenceKind kind = expired.kind().equals("work") ? FenceKind.WORK : FenceKind.TOMBSTONE;
            return key.transaction().createdAt().isAfter(expired.now())
                    ? null
                    : new PurgeRule.Row(key, kind, expired.age());
        } catch (IllegalArgumentException malformed) {
            LOG.debug("A malformed fence row is not purged, position={}", rowPosition, malformed);
            return null;
        }
    }

    private void delete(List<BranchKey> keys) {
        if (!keys.isEmpty()) {
            int deleted = table.get().delete(owner, rule.retention(), keys);
            LOG.debug("Purged fence rows, dataSource={}, rows={}", source, deleted);
        }
    }

    private void logRetained(int rows) {
        if (rows > 0 && !retainedLogged) {
            retainedLogged = true;
            LOG.info(
                    "Fence rows past the retention are kept until the coordinators report their transactions as"
                            + " forgotten, which older coordinators never do, dataSource={}, rows={}",
                    source,
                    rows);
        }
    }

    private Duration postpone(String problem) {
        if (!problem.equals(reportedProblem)) {
            reportedProblem = problem;
            LOG.warn("Could not purge the fence table and will retry, dataSource={}, problem={}", source, problem);
        }
        return interval();
    }
}

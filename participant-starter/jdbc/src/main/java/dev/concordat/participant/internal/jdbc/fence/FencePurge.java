package dev.concordat.participant.internal.jdbc.fence;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.dialect.Dialect;
import dev.concordat.participant.internal.jdbc.dialect.DialectPart;
import dev.concordat.participant.internal.jdbc.dialect.FenceStore;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.purge.BranchRows;
import dev.concordat.participant.internal.jdbc.purge.BranchRows.Branch;
import dev.concordat.participant.internal.jdbc.purge.PurgedTable;
import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.PurgeRule;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Inquiry;
import dev.concordat.protocol.OutcomesResponse;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The fence rows of one participant and cluster, which are deleted as {@link PurgeRule} allows. Not thread-safe. */
public final class FencePurge implements PurgedTable<Branch> {

    private static final Logger LOG = LoggerFactory.getLogger(FencePurge.class);

    /** The coordinators' default {@code max-lifetime}, and so the longest timeout of a transaction by default. */
    private static final Duration LATE_WORK_WINDOW = Duration.ofHours(1);

    private final DataSource phaseTwo;
    private final TransactionTemplate transactions;
    private final DialectPart<FenceStore> store;
    private final ParticipantName participant;
    private final PurgeRule rule;
    private final Function<List<Inquiry>, Optional<OutcomesResponse>> coordinators;
    private boolean mayDelete;
    private final WarnOnce logged = new WarnOnce();

    /**
     * Creates it without touching the database.
     *
     * @param phaseTwo connections in auto-commit mode that are never bound to a branch
     * @param owner the cluster, and the participant that sends the inquiries
     * @param participant the name in the rows: the owner's, or a former one
     * @param coordinators sends inquiries; returns empty if there is no usable response
     */
    public FencePurge(
            DataSource phaseTwo,
            Gid.Owner owner,
            ParticipantName participant,
            Duration retention,
            Function<List<Inquiry>, Optional<OutcomesResponse>> coordinators) {
        this.phaseTwo = phaseTwo;
        this.transactions = new TransactionTemplate(new DataSourceTransactionManager(phaseTwo));
        this.store = new DialectPart<>(phaseTwo, Dialect::fence);
        this.participant = participant;
        this.rule = new PurgeRule(owner, retention, LATE_WORK_WINDOW);
        this.coordinators = coordinators;
    }

    private BranchRows rows() {
        return new BranchRows(
                phaseTwo,
                store.get().purgeSql(),
                store.get().table().name(),
                participant,
                Wait.MAINTENANCE.serverSeconds());
    }

    @Override
    public List<Row<Branch>> read(Cursor from, int limit) {
        if (!mayDelete) {
            checkPrivilege();
        }
        BranchRows table = rows();
        return Objects.requireNonNull(transactions.execute(
                status -> table.read(from, limit, ageMillis(), "case when " + isOfCluster() + " then kind end")));
    }

    /** Without the privilege the rows are still read, so that the metrics show them. */
    private void checkPrivilege() {
        Optional<String> grant = store.get().missingDeleteGrant();
        mayDelete = grant.isEmpty();
        if (grant.isPresent() && logged.tryAcquire("grant")) {
            LOG.warn(
                    "Could not purge the fence table: this role may not delete rows, so the table grows without limit."
                            + " Run the grant, or set concordat.participant.fence-retention=off, grant={}",
                    grant.get());
        }
    }

    @Override
    public Set<Branch> delete(List<Branch> expired) {
        Map<BranchKey, Branch> keys = new LinkedHashMap<>();
        List<PurgeRule.Row> rows = new ArrayList<>();
        // An invalid id would make the coordinator reject the inquiries of the whole batch.
        for (Branch key : expired.stream().filter(key -> !key.invalid()).toList()) {
            try {
                BranchKey branch =
                        new BranchKey(TransactionId.parse(key.transaction()), new BranchId(key.branch()), null);
                keys.put(branch, key);
                rows.add(new PurgeRule.Row(
                        branch, key.detail().equals("work") ? FenceKind.WORK : FenceKind.TOMBSTONE, key.age()));
            } catch (IllegalArgumentException malformed) {
                LOG.debug("A malformed fence row is not purged, key={}", key, malformed);
            }
        }
        List<Inquiry> inquiries = rule.inquiries(rows);
        if (inquiries.isEmpty() || !mayDelete) {
            return Set.of();
        }
        OutcomesResponse response =
                coordinators.apply(inquiries).orElseThrow(() -> new IllegalStateException("no coordinator responded"));
        List<Branch> forgotten = rule.purgeable(rows, response.outcomes()).stream()
                .map(branch -> Objects.requireNonNull(keys.get(branch)))
                .toList();
        // Checks the age again: another instance may have purged a row, and a new tombstone may have taken its key.
        String condition = isOfCluster() + " and " + ageMillis() + " >= "
                + rule.retention().toMillis();
        BranchRows table = rows();
        transactions.executeWithoutResult(status -> table.delete(forgotten, condition));
        logRetained(inquiries.size() - forgotten.size());
        return Set.copyOf(forgotten);
    }

    /** A cluster id contains neither quotes nor backslashes. */
    private String isOfCluster() {
        return "coordinator = '" + rule.owner().cluster() + "'";
    }

    private String ageMillis() {
        return store.get().purgeSql().ageMillis("created_at");
    }

    private void logRetained(int rows) {
        if (rows > 0 && logged.tryAcquire("retained")) {
            LOG.info(
                    "Fence rows past the retention are kept until the coordinators report their transactions as"
                            + " forgotten, table={}, rows={}",
                    store.get().table().name(),
                    rows);
        }
    }
}

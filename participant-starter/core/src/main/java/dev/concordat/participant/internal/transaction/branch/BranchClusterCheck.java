package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.BranchesHeader.Entry;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Checks that the votes of one context's callees belong to the transaction's cluster, and names the cluster in the context's own
 * response. A callee may ignore the cluster of a call and prepare under its own, which would abort the branch while the
 * transaction's cluster commits the others. Such a <em>misplaced</em> branch therefore aborts the transaction. Thread-safe.
 */
public final class BranchClusterCheck {

    private final OwningCluster cluster;
    private final Map<BranchId, Entry> misplaced = new LinkedHashMap<>();

    /** Branches that named no cluster and were taken for the default's. The caller may have another default, so they stay unnamed. */
    private final Set<BranchId> withoutClusterId = new LinkedHashSet<>();

    public BranchClusterCheck(OwningCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns a callee's list without its misplaced branches. If there is one, the transaction can no longer commit. */
    public BranchesHeader check(BranchesHeader header, BranchRegistry registry) {
        List<Entry> accepted = new ArrayList<>();
        for (Entry entry : header.branches()) {
            if (accept(entry)) {
                accepted.add(entry);
            } else {
                registry.setGlobalRollbackOnly(new AbortCause(AbortCode.WRONG_CLUSTER, explain(entry)));
            }
        }
        return accepted.size() == header.branches().size() ? header : new BranchesHeader(accepted);
    }

    private synchronized boolean accept(Entry entry) {
        if (entry.vote() == Vote.READ_ONLY && !entry.isLeftOut()) {
            return true;
        }
        if (!cluster.matches(entry.cluster())) {
            if (misplaced.size() < Limits.MAX_BRANCHES) {
                misplaced.put(entry.branch(), entry);
            }
            return false;
        }
        if (entry.cluster() == null && cluster.namedInHeaders()) {
            withoutClusterId.add(entry.branch());
        }
        return true;
    }

    private String explain(Entry entry) {
        String prefix = "cluster '" + cluster.id() + "' decides this transaction, but branch " + entry.branch() + " of "
                + entry.participant();
        return entry.cluster() == null
                ? prefix
                        + " does not confirm that: this service, or one on the way to it, supports only its default cluster. Upgrade it,"
                        + " and until then set concordat.coordinator.clusters." + cluster.id()
                        + ".draining=true at the initiators"
                : prefix + " belongs to cluster '" + entry.cluster()
                        + "'. Give all services the same concordat.cluster-id";
    }

    /** Returns the list to send to the caller. It includes the misplaced branches, so that the initiator can abort them. */
    public synchronized BranchesHeader addClusterIds(BranchesHeader header) {
        if (!cluster.namedInHeaders() && misplaced.isEmpty()) {
            return header;
        }
        List<Entry> entries = new ArrayList<>();
        header.branches()
                .forEach(entry -> entries.add(
                        withoutClusterId.contains(entry.branch())
                                ? entry
                                : entry.withCluster(cluster.headerParameter())));
        entries.addAll(misplaced.values());
        return new BranchesHeader(entries);
    }

    /** Returns the misplaced branches by the id of the cluster that must abort them. */
    public synchronized Map<String, List<BranchRequest>> wrongClusterBranches(String defaultCluster) {
        Map<String, List<BranchRequest>> byCluster = new LinkedHashMap<>();
        for (Entry entry : misplaced.values()) {
            List<BranchRequest> branches = byCluster.computeIfAbsent(
                    Objects.requireNonNullElse(entry.cluster(), defaultCluster), id -> new ArrayList<>());
            if (!entry.isLeftOut()) {
                branches.add(new BranchRequest(
                        entry.branch().value(), entry.participant().value(), null, null, entry.instance()));
            }
        }
        return byCluster;
    }
}

package dev.concordat.participant.internal.branch;

import org.jspecify.annotations.Nullable;

/** Resolves the cluster that a call or an order names. */
@FunctionalInterface
public interface ClusterLookup {

    /**
     * Returns the cluster; null if this service does not use it.
     *
     * @param id null for the default cluster
     */
    @Nullable
    OwningCluster resolve(@Nullable String id);

    /** Returns the lookup of a service that has only a default cluster. */
    static ClusterLookup only(String cluster) {
        return id -> id == null || id.equals(cluster) ? new OwningCluster(cluster, true, id != null) : null;
    }
}

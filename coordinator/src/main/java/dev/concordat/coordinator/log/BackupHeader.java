package dev.concordat.coordinator.log;

import dev.concordat.coordinator.transaction.LogTime;

/**
 * The metadata of a backup.
 *
 * @param level the feature level at which it is written
 * @param cluster the name of the cluster
 * @param generation the generation of the cluster, which increases with each restore
 * @param node the node that wrote the backup
 * @param index the state includes at least the entry at this index
 * @param term the node's term at that time
 * @param takenAt when the backup was taken, by that node's clock
 */
public record BackupHeader(
        int level, String cluster, int generation, String node, long index, long term, LogTime takenAt) {}

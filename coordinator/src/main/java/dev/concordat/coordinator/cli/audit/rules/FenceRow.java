package dev.concordat.coordinator.cli.audit.rules;

/**
 * A visible row of the fence table.
 *
 * @param database the database that contains it
 * @param isWork true if the branch committed; false for a tombstone, whose branch was aborted
 */
public record FenceRow(String database, BranchName name, boolean isWork) {}

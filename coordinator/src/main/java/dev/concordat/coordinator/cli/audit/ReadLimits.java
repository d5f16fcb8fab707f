package dev.concordat.coordinator.cli.audit;

/**
 * Limits how much is read from one database.
 *
 * @param rows fence rows per query; truncation is reported
 * @param prepared prepared transactions; truncation is reported
 * @param participants participants with rows in the fence; for any beyond the limit it is unknown whether they use this
 *     database
 */
record ReadLimits(int rows, int prepared, int participants) {

    static final ReadLimits DEFAULT = new ReadLimits(100_000, 10_000, 1_000);
}

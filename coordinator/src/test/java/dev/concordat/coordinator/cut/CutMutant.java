package dev.concordat.coordinator.cut;

/** The ways in which {@link CutRun} can break the algorithm. Those of the leader falsify the inputs of the production plan. */
enum CutMutant {
    SKIPS_THE_DRAIN,
    SKIPS_ENTRIES_IN_FLIGHT,
    SKIPS_THE_LOG_CHECK,
    SKIPS_THE_LEADERSHIP_CHECK,
    CHECKS_ONLY_APPLIED_ENTRIES,
    GATES_ONE_CLUSTER,
    IGNORES_OTHER_PARTICIPANTS,
    IGNORES_THE_HASH,
    REREADS_CURRENT_DATA
}

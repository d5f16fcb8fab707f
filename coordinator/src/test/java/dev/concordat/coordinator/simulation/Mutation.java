package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.transaction.LockMutant;
import dev.concordat.coordinator.transaction.Mutant;
import dev.concordat.coordinator.transaction.StateMachineVariant;
import org.jspecify.annotations.Nullable;

/** Deliberate bugs in the log, a node, a participant or a caller. The simulation must detect each of them. */
enum Mutation {
    // The log.
    RESPONDS_BEFORE_QUORUM("S9"),
    DEPOSED_LEADER_APPLIES_ALONE("S18"),
    FOLLOWER_APPLIES_OUT_OF_ORDER("S18"),
    RESTART_SKIPS_AN_ENTRY("S18"),
    FOLLOWER_NEVER_CATCHES_UP("L10"),
    READS_ARE_STALE("S14"),
    REFUSES_APPENDED_ENTRY("S23"),
    // A node.
    LEAKS_ABANDONED_APPENDS("L6"),
    FORGETS_INDETERMINATE_APPEND("S23"),
    RESPONDS_FROM_DRY_RUN("S3, S5, S23"),
    IGNORES_INQUIRING_PARTICIPANT("S9"),
    ABORTS_WITHOUT_AN_ENTRY("S23"),
    PRESUMES_ABORT_WITHOUT_AN_ENTRY("S9"),
    TREATS_TIMEOUT_AS_YES("S3"),
    TREATS_MISSING_SHARED_VOTE_AS_YES("S3"),
    NEVER_CHECKS_DEADLINES("L1"),
    DROPS_OUTSTANDING_DELIVERIES("L2"),
    TREATS_TIMEOUT_AS_DONE("S6"),
    TREATS_RETRY_AS_DONE("S6"),
    TREATS_HAZARD_AS_DONE("S6"),
    DELIVERS_UNCOMMITTED_DECISION("S13"),
    SHOWS_THE_OTHER_DECISION("S14"),
    NEVER_REPORTS("L2"),
    RETRIES_WITHOUT_BACK_OFF("L11"),
    PREPARES_HELD_BRANCH_AT_ANY_INSTANCE("R10"),
    WAITS_FOR_DEAD_INSTANCE("L12"),
    SENDS_ABORT_TO_ANY_INSTANCE("L12"),
    KEEPS_CALLING_DEAD_INSTANCE("L2"),
    COPIES_FIRST_RESPONSE_TO_GROUP("S23"),
    // A participant.
    TREATS_UNKNOWN_BRANCH_AS_READ_ONLY("S3"),
    CONTINUES_ON_A_NEW_CONNECTION("S24"),
    PREPARES_FOR_ANOTHER_INCARNATION("S24"),
    EXECUTES_DUPLICATE_CALL("S24"),
    ACCEPTS_CALL_AFTER_VOTE("S24"),
    HOLDS_A_BRANCH_BEYOND_ITS_DEADLINE("L12"),
    LEAVES_A_HELD_BRANCH_OPEN_WHEN_ABORTED("S7"),
    PREPARES_WITHOUT_GUARD("S4"),
    TREATS_LOST_PREPARE_AS_DONE("S4"),
    VOTES_BEFORE_PREPARING("S4"),
    LEAVES_NO_TOMBSTONE("S7"),
    TREATS_NOT_FOUND_AS_DONE("S6"),
    READS_FENCE_FIRST("S6"),
    ROLLS_BACK_AFTER_ITS_TIMEOUT("S10"),
    COMMITS_AFTER_ITS_TIMEOUT("S1"),
    TREATS_PENDING_AS_ABORT("S10"),
    COMMITS_WITHOUT_PREPARING("S8"),
    NEVER_INQUIRES("L3"),
    REPEATS_WORK_ON_RETRY("S12"),
    ACKS_BEFORE_EXECUTING("S6"),
    RELEASES_LOCKS_WHEN_PREPARED("S17"),
    PREPARES_IN_SPITE_OF_A_TOMBSTONE("S11"),
    ALTERS_AN_AMOUNT("S16"),
    PURGES_WITHOUT_A_RESPONSE("S6"),
    PURGES_A_COMPLETED_COMMIT("S12"),
    TREATS_ABORT_AS_FORGOTTEN("S11"),
    // A caller.
    CLIENT_SKIPS_BACK_OFF("L11"),
    REPORTS_UNKNOWN_AS_COMMITTED("S3, S5, S23"),
    REPORTS_UNKNOWN_AS_ABORTED("S23"),
    OMITS_REFUSED_BRANCH("S3, S5, S23"),
    OMITS_LOST_CALL("S3, S5, S23"),
    TREATS_LATER_REFUSAL_AS_CERTAIN("S23"),
    TREATS_LOST_COMMIT_AS_UNDECIDED("S23"),
    TREATS_UNKNOWN_OUTCOME_AS_REFUSAL("S23"),
    APPLIES_ONE_REFUSAL_TO_GROUP("S23"),
    // The state machine: the same mutants as in the random runs.
    FORGETS_AN_UNACKNOWLEDGED_COMMIT("R7", Mutant.FORGETS_AN_UNACKNOWLEDGED_COMMIT),
    FORGETS_RESOLVED_TRANSACTION("R7", Mutant.FORGETS_RESOLVED_TRANSACTION),
    LETS_THE_LAST_DECISION_WIN("S2", Mutant.LETS_THE_LAST_DECISION_WIN),
    ABORTS_AFTER_THE_LAST_ACKNOWLEDGEMENT("S2", Mutant.ABORTS_AFTER_THE_LAST_ACKNOWLEDGEMENT),
    COMMITS_WITHOUT_ALL_VOTES("S3", Mutant.COMMITS_WITHOUT_ALL_VOTES),
    COMMITS_AFTER_THE_DEADLINE("R5", Mutant.COMMITS_AFTER_THE_DEADLINE),
    DECIDES_FORGOTTEN_ID_AGAIN("S15", Mutant.DECIDES_FORGOTTEN_ID_AGAIN),
    RESPONDS_TO_INQUIRY_WITHOUT_ENTRY("S9", Mutant.RESPONDS_TO_INQUIRY_WITHOUT_ENTRY),
    COMPLETES_ON_FIRST_ACK("S6", Mutant.COMPLETES_ON_FIRST_ACK),
    TREATS_HAZARD_AS_ACK("S6", Mutant.TREATS_HAZARD_AS_ACK),
    ENLISTS_AFTER_DECISION("S3", Mutant.ENLISTS_AFTER_DECISION),
    RESOLVES_WITHOUT_AN_OPERATOR("S20", Mutant.RESOLVES_WITHOUT_AN_OPERATOR),
    DELIVERS_BEFORE_THE_DECISION("R1", Mutant.DELIVERS_BEFORE_THE_DECISION),
    NEVER_DELIVERS_ABORT("S7", Mutant.NEVER_DELIVERS_ABORT),
    LOSES_A_DEADLINE("S18", Mutant.LOSES_A_DEADLINE),
    RESTARTS_WITHOUT_THE_HORIZON("S18", Mutant.RESTARTS_WITHOUT_THE_HORIZON),
    RELEASES_LOCKS_AT_THE_DECISION("R11", LockMutant.RELEASES_LOCKS_AT_THE_DECISION),
    RESTARTS_TOKENS_WHEN_IDLE("R12", LockMutant.RESTARTS_TOKENS_WHEN_IDLE),
    RELEASES_WITH_ANY_TOKEN("S26", LockMutant.RELEASES_WITH_ANY_TOKEN),
    LETS_A_NEW_REQUEST_PASS_THE_QUEUE("R13", LockMutant.LETS_A_NEW_REQUEST_PASS_THE_QUEUE);

    private final String detectedBy;

    @SuppressWarnings("ImmutableEnumChecker") // always an enum constant
    private final @Nullable StateMachineVariant core;

    Mutation(String detectedBy) {
        this(detectedBy, null);
    }

    Mutation(String detectedBy, @Nullable StateMachineVariant core) {
        this.detectedBy = detectedBy;
        this.core = core;
    }

    /**
     * Returns the property that this mutation violates, as {@link dev.concordat.coordinator.transaction.PropertyViolation} names
     * it.
     */
    String detectedBy() {
        return detectedBy;
    }

    /** Returns the state machine for a simulation with this mutation. */
    static StateMachineVariant coreOf(@Nullable Mutation mutation) {
        return mutation == null || mutation.core == null ? StateMachineVariant.PRODUCTION : mutation.core;
    }
}

package dev.concordat.protocol;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: a branch as the coordinator sees it.
 *
 * @param state {@code enlisted}, {@code prepared}, {@code read-only}, {@code committed}, {@code aborted},
 *     {@code hazard} or {@code resolved-by-operator}
 * @param attempts deliveries of the decision so far
 * @param instance the one instance of the participant that can prepare it; absent: any can
 * @param kind {@value BranchRequest#STEP} for a step of a saga; otherwise absent
 * @param waitsFor the branch that must end before this step is cancelled; otherwise absent
 * @param name the name of a step, if it has one
 * @param stepState for a step: {@code started}, {@code done}, {@code failed}, {@code confirming}, {@code confirmed}, {@code
 *     cancelling}, {@code cancelled}, {@code hazard} or {@code resolved-by-operator}
 */
public record BranchView(
        String branch,
        String participant,
        @Nullable String vote,
        String state,
        int attempts,
        @Nullable String lastError,
        @Nullable Instant nextAttemptAt,
        @Nullable Instant acknowledgedAt,
        @Nullable String instance,
        @Nullable String kind,
        @Nullable String waitsFor,
        @Nullable String name,
        @Nullable String stepState) {

    /** Creates the view of a branch without a step's name and state. */
    public BranchView(
            String branch,
            String participant,
            @Nullable String vote,
            String state,
            int attempts,
            @Nullable String lastError,
            @Nullable Instant nextAttemptAt,
            @Nullable Instant acknowledgedAt,
            @Nullable String instance,
            @Nullable String kind,
            @Nullable String waitsFor) {
        this(
                branch,
                participant,
                vote,
                state,
                attempts,
                lastError,
                nextAttemptAt,
                acknowledgedAt,
                instance,
                kind,
                waitsFor,
                null,
                null);
    }
}

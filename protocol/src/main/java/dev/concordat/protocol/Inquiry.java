package dev.concordat.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Wire record: a participant's query for the outcome of a branch that it has prepared.
 *
 * @param expired the branch has waited longer than its timeout by the participant's own clock; absent is false
 * @param participant the querying participant: if a duplicated request gave two participants the same branch, each gets
 *     its own outcome. Without it, the response is the outcome of the participant that has the branch
 */
public record Inquiry(
        String transaction,
        String branch,
        @Nullable Boolean expired,
        @Nullable String participant) {}

package dev.concordat.participant.tcc;

import dev.concordat.participant.branch.BranchKey;

/**
 * The application event that follows the local commit of a confirm or a cancel, at the instance that ran it. It is lost if the
 * process stops in between.
 *
 * @param name the {@link TccBranch#name()}
 * @param confirmed false if the branch was cancelled
 */
public record TccCompletedEvent(String name, BranchKey branch, boolean confirmed) {}

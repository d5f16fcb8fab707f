/**
 * The deadline check, which turns wall-clock time into commands while this node is the leader. It decides nothing
 * itself, because only log time counts (R4).
 */
@NullMarked
package dev.concordat.coordinator.deadline;

import org.jspecify.annotations.NullMarked;

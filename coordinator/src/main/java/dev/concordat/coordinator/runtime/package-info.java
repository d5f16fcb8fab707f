/**
 * The request flows, which take a command through the log to its reply and pass the log's effects to listeners. This
 * package defines the interfaces that voting and delivery implement. It depends on neither HTTP nor Raft.
 *
 * <p>Log calls are retried at two levels. {@code RetryingAppender} retries one entry for a fraction of a second, which
 * hides an election. {@code LogAccess} retries one command in a new entry until its caller's timeout, and tracks
 * whether the outcome is "nothing happened" or unknown. Commands are idempotent, so both are safe.
 */
@NullMarked
package dev.concordat.coordinator.runtime;

import org.jspecify.annotations.NullMarked;

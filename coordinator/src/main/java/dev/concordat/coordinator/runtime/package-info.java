/**
 * The request flows, which take a command through the log to its reply and pass the log's effects to listeners. This
 * package defines the interfaces that voting and delivery implement. It depends on neither HTTP nor Raft.
 */
@NullMarked
package dev.concordat.coordinator.runtime;

import org.jspecify.annotations.NullMarked;

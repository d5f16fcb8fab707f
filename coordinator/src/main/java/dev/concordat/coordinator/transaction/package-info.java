/**
 * The two-phase commit protocol as a pure state machine. Applying a {@link Command} to a {@link CoordinatorState}
 * yields the next state, a {@link Reply} and {@link Effect}s. This package must not use I/O, clocks, randomness,
 * threads or unordered iteration, so that every replica computes the same results and a simulation can run it from a
 * seed.
 */
@NullMarked
package dev.concordat.coordinator.transaction;

import org.jspecify.annotations.NullMarked;

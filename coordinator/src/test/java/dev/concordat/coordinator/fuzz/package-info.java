/** Seeded fuzzing: generators of almost valid inputs, and their runner. */
@NullMarked
package dev.concordat.coordinator.fuzz;

import org.jspecify.annotations.NullMarked;

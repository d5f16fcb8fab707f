/** Finds cycles of waiting transactions across databases and transaction locks, and aborts one victim for each. */
@NullMarked
package dev.concordat.coordinator.deadlock;

import org.jspecify.annotations.NullMarked;

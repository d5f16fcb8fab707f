/** Monitors free disk space and heap, so that a node rejects new work before it runs out of either. */
@NullMarked
package dev.concordat.coordinator.health;

import org.jspecify.annotations.NullMarked;

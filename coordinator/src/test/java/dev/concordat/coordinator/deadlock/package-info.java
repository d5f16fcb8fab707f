/** Tests of deadlock detection. */
@NullMarked
package dev.concordat.coordinator.deadlock;

import org.jspecify.annotations.NullMarked;

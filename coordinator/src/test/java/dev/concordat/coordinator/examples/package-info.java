/** Tests that run the examples in docs/examples as a reader would. */
@NullMarked
package dev.concordat.coordinator.examples;

import org.jspecify.annotations.NullMarked;

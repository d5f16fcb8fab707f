/** Tests and benchmarks of the executable jar as a separate process, including how it terminates. */
@NullMarked
package dev.concordat.coordinator.process;

import org.jspecify.annotations.NullMarked;

/** Load generators for benchmarks of the coordinator alone. */
@NullMarked
package dev.concordat.verification.benchmark.coordinator;

import org.jspecify.annotations.NullMarked;

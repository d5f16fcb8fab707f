/**
 * Benchmarks for the cost of atomicity. Each {@link
 * dev.concordat.verification.benchmark.Subject} does the same work. The subjects alternate in short slices of one run,
 * so that a slowdown of the machine affects all of them.
 */
@NullMarked
package dev.concordat.verification.benchmark;

import org.jspecify.annotations.NullMarked;

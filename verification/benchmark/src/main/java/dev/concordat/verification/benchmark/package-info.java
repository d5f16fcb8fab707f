/**
 * What atomicity costs. Subjects do the same work, one after the other in short slices of one run, so that a machine that grows
 * slower does so for all of them: {@link dev.concordat.verification.benchmark.Cost} runs them, {@link dev.concordat.verification.benchmark.Subject} is one.
 */
@NullMarked
package dev.concordat.verification.benchmark;

import org.jspecify.annotations.NullMarked;

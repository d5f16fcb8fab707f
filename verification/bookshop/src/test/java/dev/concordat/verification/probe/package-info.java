/**
 * The atomicity probe, which generates applications from a seed, runs them on real databases and verifies the resulting
 * rows. Plans, histories and the oracle are pure; only the other classes use Spring, databases and processes.
 */
@NullMarked
package dev.concordat.verification.probe;

import org.jspecify.annotations.NullMarked;

/**
 * Executes chaos runs: applies a fault schedule to the test bed under load, verifies each round and writes the results.
 */
@NullMarked
package dev.concordat.verification.chaos.run;

import org.jspecify.annotations.NullMarked;

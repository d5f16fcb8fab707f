/**
 * Runs the sample as real processes, generates load on it and audits its databases. Both the demo and the end-to-end
 * tests use this package, which leaves output to them.
 */
@NullMarked
package dev.concordat.verification.stack;

import org.jspecify.annotations.NullMarked;

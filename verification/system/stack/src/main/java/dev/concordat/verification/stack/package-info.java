/** Runs the sample as real processes that tests can kill, restart and place on other hosts. */
@NullMarked
package dev.concordat.verification.stack;

import org.jspecify.annotations.NullMarked;

/** Compares products in alternating slices of one run, so that a slowdown of the machine affects all of them. */
@NullMarked
package dev.concordat.verification.benchmark.comparison;

import org.jspecify.annotations.NullMarked;

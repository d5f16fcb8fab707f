/** What the benchmarks share: settings, reports and coordinators. */
@NullMarked
package dev.concordat.verification.benchmark;

import org.jspecify.annotations.NullMarked;

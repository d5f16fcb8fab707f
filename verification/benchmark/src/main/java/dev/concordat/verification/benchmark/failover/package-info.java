/** Measures the effect on clients when a coordinator is killed, paused, isolated or restarted. */
@NullMarked
package dev.concordat.verification.benchmark.failover;

import org.jspecify.annotations.NullMarked;

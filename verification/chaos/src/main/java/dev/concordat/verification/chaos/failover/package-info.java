/** Measures the effect on clients when a coordinator is killed, paused, isolated or restarted. */
@NullMarked
package dev.concordat.verification.chaos.failover;

import org.jspecify.annotations.NullMarked;

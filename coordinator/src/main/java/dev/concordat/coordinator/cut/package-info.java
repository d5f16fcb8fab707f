/** Takes cuts: one snapshot per database, all with the same global transactions. The leader keeps them in memory (ADR 77). */
@NullMarked
package dev.concordat.coordinator.cut;

import org.jspecify.annotations.NullMarked;

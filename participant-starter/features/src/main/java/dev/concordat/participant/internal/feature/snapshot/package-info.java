/** Takes cuts for consistent reads, and executes their orders. */
@NullMarked
package dev.concordat.participant.internal.feature.snapshot;

import org.jspecify.annotations.NullMarked;

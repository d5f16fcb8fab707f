/** Distinguishes a lost database session from a slow one, and ends the wait for a lost one. */
@NullMarked
package dev.concordat.participant.internal.jdbc.watch;

import org.jspecify.annotations.NullMarked;

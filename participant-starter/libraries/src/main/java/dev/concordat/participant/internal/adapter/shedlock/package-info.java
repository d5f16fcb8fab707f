/** Offers timed locks to ShedLock. */
@NullMarked
package dev.concordat.participant.internal.adapter.shedlock;

import org.jspecify.annotations.NullMarked;

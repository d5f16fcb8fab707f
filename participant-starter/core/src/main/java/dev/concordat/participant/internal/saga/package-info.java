/** Begins, suspends and resumes sagas, and enlists their steps. */
@NullMarked
package dev.concordat.participant.internal.saga;

import org.jspecify.annotations.NullMarked;

/** Begins, suspends and resumes sagas, and enlists their steps. */
@NullMarked
package dev.concordat.participant.internal.feature.saga;

import org.jspecify.annotations.NullMarked;

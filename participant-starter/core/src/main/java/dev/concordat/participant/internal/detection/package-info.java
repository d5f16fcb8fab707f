/**
 * Guesses from stacks, thread origins and object identity what no API reveals. It only answers questions, depends only on
 * {@code support}, and is closed to new cases (ADR 92). architecture.md gives the effect of each answer.
 */
@NullMarked
package dev.concordat.participant.internal.detection;

import org.jspecify.annotations.NullMarked;

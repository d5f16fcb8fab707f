/** Records whether a bean participates in global transactions, and stops the start for one that cannot. */
@NullMarked
package dev.concordat.participant.internal.spring.participation;

import org.jspecify.annotations.NullMarked;

/** Helpers that depend on no other package of the starter. */
@NullMarked
package dev.concordat.participant.internal.support;

import org.jspecify.annotations.NullMarked;

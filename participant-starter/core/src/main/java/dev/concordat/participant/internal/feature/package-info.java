/** Defines how options combine, and how features attach to two-phase commit. */
@NullMarked
package dev.concordat.participant.internal.feature;

import org.jspecify.annotations.NullMarked;

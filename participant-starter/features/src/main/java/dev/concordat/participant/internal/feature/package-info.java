/** The features that attach to two-phase commit, one per package. */
@NullMarked
package dev.concordat.participant.internal.feature;

import org.jspecify.annotations.NullMarked;

/** Tests of one-phase commit. */
@NullMarked
package dev.concordat.participant.onephase;

import org.jspecify.annotations.NullMarked;

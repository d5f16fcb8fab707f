/** Tests of the participant's lifecycle. */
@NullMarked
package dev.concordat.participant.internal.lifecycle;

import org.jspecify.annotations.NullMarked;

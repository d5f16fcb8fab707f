/** Keeps secrets out of Actuator's endpoints. */
@NullMarked
package dev.concordat.participant.internal.adapter.actuator;

import org.jspecify.annotations.NullMarked;

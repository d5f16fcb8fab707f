/** Tests of coordinator discovery. */
@NullMarked
package dev.concordat.participant.internal.discovery;

import org.jspecify.annotations.NullMarked;

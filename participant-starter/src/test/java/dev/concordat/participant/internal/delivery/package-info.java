/** Tests of how phase two reaches an instance. */
@NullMarked
package dev.concordat.participant.internal.delivery;

import org.jspecify.annotations.NullMarked;

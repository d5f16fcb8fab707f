/** Adds a sent message to the current global transaction. */
@NullMarked
package dev.concordat.outbox.internal.capture;

import org.jspecify.annotations.NullMarked;

/** Publishes committed messages in the background. */
@NullMarked
package dev.concordat.outbox.internal.relay;

import org.jspecify.annotations.NullMarked;

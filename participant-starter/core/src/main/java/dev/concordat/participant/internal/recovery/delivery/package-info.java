/**
 * Delivery of prepare, commit and abort orders to this instance, from startup until shutdown: polling and
 * draining.
 */
@NullMarked
package dev.concordat.participant.internal.recovery.delivery;

import org.jspecify.annotations.NullMarked;

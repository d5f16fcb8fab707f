/** The Actuator endpoint of the outbox. */
@NullMarked
package dev.concordat.outbox.internal.endpoint;

import org.jspecify.annotations.NullMarked;

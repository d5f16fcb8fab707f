/** Captures and publishes JMS messages. */
@NullMarked
package dev.concordat.outbox.internal.jms;

import org.jspecify.annotations.NullMarked;

/** Captures and publishes RabbitMQ messages. */
@NullMarked
package dev.concordat.outbox.internal.rabbit;

import org.jspecify.annotations.NullMarked;

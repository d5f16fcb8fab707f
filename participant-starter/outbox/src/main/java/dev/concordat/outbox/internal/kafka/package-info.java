/** Captures and publishes Kafka records. */
@NullMarked
package dev.concordat.outbox.internal.kafka;

import org.jspecify.annotations.NullMarked;

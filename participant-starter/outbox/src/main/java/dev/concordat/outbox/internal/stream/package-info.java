/** Captures and publishes the messages of Spring Cloud Stream. */
@NullMarked
package dev.concordat.outbox.internal.stream;

import org.jspecify.annotations.NullMarked;

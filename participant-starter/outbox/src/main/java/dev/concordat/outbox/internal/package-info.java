/** The stored form of a message, and the port to a broker. */
@NullMarked
package dev.concordat.outbox.internal;

import org.jspecify.annotations.NullMarked;

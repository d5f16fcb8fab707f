/** The properties and beans of the outbox. */
@NullMarked
package dev.concordat.outbox.autoconfigure;

import org.jspecify.annotations.NullMarked;

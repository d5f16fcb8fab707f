/** The outbox table and its SQL. */
@NullMarked
package dev.concordat.outbox.internal.store;

import org.jspecify.annotations.NullMarked;

/** Tests of the transaction history, with a fake store and with a real database. */
@NullMarked
package dev.concordat.coordinator.history;

import org.jspecify.annotations.NullMarked;

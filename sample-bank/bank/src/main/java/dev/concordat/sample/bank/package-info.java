/**
 * The bank service: accounts, and the ledger entries that explain their balances. It does not depend on other banks or
 * on transfers.
 */
@NullMarked
package dev.concordat.sample.bank;

import org.jspecify.annotations.NullMarked;

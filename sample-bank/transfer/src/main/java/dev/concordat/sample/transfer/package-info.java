/**
 * The transfer service, which moves money between banks. Each transfer is one global transaction with a branch at each
 * account's bank and one in this service. The banks store the balances.
 */
@NullMarked
package dev.concordat.sample.transfer;

import org.jspecify.annotations.NullMarked;

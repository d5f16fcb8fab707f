/**
 * Integration tests of the bookshop, which check feature by feature that its work participates in global transactions.
 */
@NullMarked
package dev.concordat.verification.bookshop;

import org.jspecify.annotations.NullMarked;

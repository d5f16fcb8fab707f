/** A bookshop with a warehouse database and one database per tenant, written as an ordinary Spring application. */
@NullMarked
package dev.concordat.verification.bookshop;

import org.jspecify.annotations.NullMarked;

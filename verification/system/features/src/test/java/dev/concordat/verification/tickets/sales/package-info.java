/** The entities and services of the primary database. */
@NullMarked
package dev.concordat.verification.tickets.sales;

import org.jspecify.annotations.NullMarked;

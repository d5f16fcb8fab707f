/** The entities and services of the second database. */
@NullMarked
package dev.concordat.verification.tickets.billing;

import org.jspecify.annotations.NullMarked;

/** A ticket shop with Spring Data JPA, open-in-view, two tenants and two databases, which the probe drives. */
@NullMarked
package dev.concordat.verification.tickets;

import org.jspecify.annotations.NullMarked;

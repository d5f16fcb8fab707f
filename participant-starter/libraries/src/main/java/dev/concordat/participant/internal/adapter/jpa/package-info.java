/** Suspends and inspects the persistence contexts of any JPA provider. */
@NullMarked
package dev.concordat.participant.internal.adapter.jpa;

import org.jspecify.annotations.NullMarked;

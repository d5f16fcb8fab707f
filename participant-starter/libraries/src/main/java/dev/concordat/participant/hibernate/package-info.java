/** Protects the second-level cache of a Hibernate session factory that is not a bean. */
@NullMarked
package dev.concordat.participant.hibernate;

import org.jspecify.annotations.NullMarked;

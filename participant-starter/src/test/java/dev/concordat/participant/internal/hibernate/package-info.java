/** Tests of the second-level cache, with real Hibernate on an in-memory database. */
@NullMarked
package dev.concordat.participant.internal.hibernate;

import org.jspecify.annotations.NullMarked;

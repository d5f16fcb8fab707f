/** The configuration properties that are not part of {@code ConcordatProperties}. */
@NullMarked
package dev.concordat.participant.internal.spring.properties;

import org.jspecify.annotations.NullMarked;

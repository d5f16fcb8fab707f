/** The health of a participant, independent of the health API of a Spring Boot version. */
@NullMarked
package dev.concordat.participant.internal.spring.health;

import org.jspecify.annotations.NullMarked;

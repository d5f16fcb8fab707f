/** Checks an application's properties and its Spring Boot version at startup. */
@NullMarked
package dev.concordat.participant.internal.spring.startup;

import org.jspecify.annotations.NullMarked;

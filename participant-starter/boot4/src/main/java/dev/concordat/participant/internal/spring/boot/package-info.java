/** Adapters to the APIs of Spring Boot 4 that the other starter does not share. */
@NullMarked
package dev.concordat.participant.internal.spring.boot;

import org.jspecify.annotations.NullMarked;

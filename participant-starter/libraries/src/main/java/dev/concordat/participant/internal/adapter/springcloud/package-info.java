/** Carries the transaction context through Spring Cloud's circuit breakers, and connects to its service discovery. */
@NullMarked
package dev.concordat.participant.internal.adapter.springcloud;

import org.jspecify.annotations.NullMarked;

/** Propagates global transactions through {@code RestClient} and {@code RestTemplate}. */
@NullMarked
package dev.concordat.participant.internal.adapter.springweb;

import org.jspecify.annotations.NullMarked;

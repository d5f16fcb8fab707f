/** Propagates global transactions through {@code WebClient}, and refuses them in a reactive server. */
@NullMarked
package dev.concordat.participant.internal.adapter.webflux;

import org.jspecify.annotations.NullMarked;

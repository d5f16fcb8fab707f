/** Propagates global transactions through Feign. */
@NullMarked
package dev.concordat.participant.internal.adapter.feign;

import org.jspecify.annotations.NullMarked;

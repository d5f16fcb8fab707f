/** Propagates global transactions through Apache's classic and asynchronous HTTP clients. */
@NullMarked
package dev.concordat.participant.internal.adapter.httpcomponents;

import org.jspecify.annotations.NullMarked;

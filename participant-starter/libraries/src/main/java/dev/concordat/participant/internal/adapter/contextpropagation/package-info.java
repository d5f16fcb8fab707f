/** Offers the transaction context to Micrometer's context propagation, and captures the application's thread locals with it. */
@NullMarked
package dev.concordat.participant.internal.adapter.contextpropagation;

import org.jspecify.annotations.NullMarked;

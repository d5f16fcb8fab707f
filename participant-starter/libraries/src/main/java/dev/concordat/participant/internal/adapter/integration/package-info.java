/** Offers timed locks as Spring Integration's lock registry. */
@NullMarked
package dev.concordat.participant.internal.adapter.integration;

import org.jspecify.annotations.NullMarked;

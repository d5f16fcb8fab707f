/** Carries the transaction context to the threads of Resilience4j's bulkheads. */
@NullMarked
package dev.concordat.participant.internal.adapter.resilience4j;

import org.jspecify.annotations.NullMarked;

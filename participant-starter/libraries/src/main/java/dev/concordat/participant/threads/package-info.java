/** Propagates the transaction context to thread pools that the application configures itself. */
@NullMarked
package dev.concordat.participant.threads;

import org.jspecify.annotations.NullMarked;

/** Tests of calls that propagate a transaction, without a network. */
@NullMarked
package dev.concordat.participant.propagation;

import org.jspecify.annotations.NullMarked;

/** Public types that identify a branch and the orders that it receives. */
@NullMarked
package dev.concordat.participant.branch;

import org.jspecify.annotations.NullMarked;

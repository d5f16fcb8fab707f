/** The key that identifies a branch, and the reason why one is cancelled. */
@NullMarked
package dev.concordat.participant.branch;

import org.jspecify.annotations.NullMarked;

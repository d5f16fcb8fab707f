/** The key that identifies a branch. */
@NullMarked
package dev.concordat.participant.branch;

import org.jspecify.annotations.NullMarked;

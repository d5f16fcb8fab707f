/** Timed locks with fencing tokens, which the coordinators grant. */
@NullMarked
package dev.concordat.participant.lock;

import org.jspecify.annotations.NullMarked;

/** Keeps the caches of ORMs out of consistent reads, and undecided changes out of those caches. */
@NullMarked
package dev.concordat.participant.internal.orm;

import org.jspecify.annotations.NullMarked;

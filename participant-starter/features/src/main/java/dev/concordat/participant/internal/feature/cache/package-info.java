/** Keeps undecided data out of Spring's caches, and repeats evictions after the outcome. */
@NullMarked
package dev.concordat.participant.internal.feature.cache;

import org.jspecify.annotations.NullMarked;

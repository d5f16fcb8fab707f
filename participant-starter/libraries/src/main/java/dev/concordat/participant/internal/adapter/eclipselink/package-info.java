/** Keeps EclipseLink's shared cache and lazy associations out of consistent reads, and undecided writes out of that cache. */
@NullMarked
package dev.concordat.participant.internal.adapter.eclipselink;

import org.jspecify.annotations.NullMarked;

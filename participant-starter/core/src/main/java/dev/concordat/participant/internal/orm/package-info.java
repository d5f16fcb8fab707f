/** Keeps the caches of MyBatis and EclipseLink out of consistent reads. */
@NullMarked
package dev.concordat.participant.internal.orm;

import org.jspecify.annotations.NullMarked;

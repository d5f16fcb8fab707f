/** Selects the fence's Flyway migration for the database product. */
@NullMarked
package dev.concordat.participant.internal.adapter.flyway;

import org.jspecify.annotations.NullMarked;

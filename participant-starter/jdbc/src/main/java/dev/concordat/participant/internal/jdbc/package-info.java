/** Turns local JDBC transactions into branches and finishes them, for every database that has a dialect. */
@NullMarked
package dev.concordat.participant.internal.jdbc;

import org.jspecify.annotations.NullMarked;

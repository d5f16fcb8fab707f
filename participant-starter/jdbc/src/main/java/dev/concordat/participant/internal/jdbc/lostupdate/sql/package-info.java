/** Finds out which columns and rows an SQL text reads and writes. It is pure, and gives up on any form that it does not know. */
@NullMarked
package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import org.jspecify.annotations.NullMarked;

/** Tests of branches in PostgreSQL: those named IT with a real server, the others without. */
@NullMarked
package dev.concordat.participant.internal.jdbc;

import org.jspecify.annotations.NullMarked;

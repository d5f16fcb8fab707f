/** The dialect for PostgreSQL: its SQL, error codes, driver calls, roles, lock inspection and replication. */
@NullMarked
package dev.concordat.participant.internal.jdbc.postgresql;

import org.jspecify.annotations.NullMarked;

/**
 * Turns PostgreSQL local transactions into branches: the wrapper of the application's DataSource, and PREPARE
 * TRANSACTION, COMMIT PREPARED and ROLLBACK PREPARED on plain connections. Errors are classified by SQLSTATE.
 */
@NullMarked
package dev.concordat.participant.internal.jdbc;

import org.jspecify.annotations.NullMarked;

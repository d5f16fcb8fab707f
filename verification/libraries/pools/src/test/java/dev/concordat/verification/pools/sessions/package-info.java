/**
 * Compares generated JDBC programs with and without the starter.
 *
 * <p>A seed chooses a {@code Stack} (a bare pool, a wrapper, an aspect or a logging proxy) and a program: the calls of one global
 * transaction, which borrow connections, query, write, read generated keys, reuse statements, set variables, schemas and isolation
 * levels, use savepoints, go read-only, commit, roll back and close. It runs in a service with the starter, and on a pool of one
 * connection without it. These must be equal:
 *
 * <ul>
 *   <li>the result or SQLSTATE of every step;
 *   <li>the committed rows of each schema, with the tenant that wrote them;
 *   <li>the state of the pool's sessions, except for variables that the program does not reset.
 * </ul>
 *
 * <p>The reference cannot undo its commits, so it skips a call that fails, and expects no rows after an abort. {@code Difference}
 * lists what programs avoid, each with its reason. Programs use one connection at a time, on HikariCP with auto-commit
 * on, and have no roles, locks, calls back or early prepare. {@code Caller} replaces HTTP and the coordinator.
 *
 * <p>There are four services: PostgreSQL and MariaDB, with and without a declared
 * setting. Each runs the seeds below 100 times {@code -Dtest.factor}. {@code -Dtest.mysql} selects MySQL
 * and its driver. A failure prints the shortest program that shrinking finds, and the command that replays its seed:
 *
 * <pre>
 * mvn -pl verification/libraries/pools -am -Dtest=none -Dit.test=JdbcSessionsIT -Dsessions.seed=7 verify
 * </pre>
 */
@NullMarked
package dev.concordat.verification.pools.sessions;

import org.jspecify.annotations.NullMarked;

/**
 * The crash matrix: real processes are killed, paused, lose power or throw at named points of the code, and the system
 * must recover correctly. The points are rules for an agent that only these tests attach, so the shipped code contains
 * none of them.
 *
 * <p> A transaction is a conversation that
 * calls one bank on MariaDB once, and another on PostgreSQL twice. Its initiator is the test, or else the transfer service, which
 * calls each bank once. Some points and scenarios also run with early prepare ({@code ON_RETURN}).
 *
 * <p>The Byteman agent fails one process at a named {@code CrashPoint} in one of four ways:
 * {@code kill}, {@code throw}, {@code pause}, or a power cut that discards unflushed data (needs root). Afterwards
 * every node and database must match the outcome that the client received. No prepared branch, open session or admission place
 * may be left after 30 s. A case also fails if execution never reaches its point.
 *
 * <pre>
 * mvn -Dskip.unit.tests verify -Dit.test=CrashMatrixIT -Dcrash.ways=throw,pause -Dcrash.points=REGEX
 * </pre>
 *
 * <p>{@code mvn -Pslow verify} kills at four points, and runs the fast scenarios in {@code FaultMatrixIT}.
 * The suite {@code .ci/release crash} runs every point in every way, and all scenarios.
 * It also runs {@code NegativeControlsIT}, whose negative
 * controls must all be detected: faked flushes, no tombstone, forgetting a commit early, no guard before PREPARE,
 * ignoring the fence row, and two kinds of stale read.
 *
 * <p>{@code SoleWriterCrashIT}, only in that suite, kills and throws at the points of a transaction that
 * writes only at its initiator: a one-phase commit, the commit request, and delayed orders.
 *
 * <p>{@code CommitBatchCrashIT}, also part of that suite, kills and throws while the commits of concurrent
 * conversations share a request: at the leader after a shared prepare order and after the decisions, and at a service
 * before and after it executes that order.
 *
 * <p>{@code SnapshotCrashIT}, only in that suite, kills a follower and cuts its power at each step of installing a
 * snapshot.
 *
 * <p>{@code HistoryIT} and the chaos runs record concurrent client histories. {@code Linearization} (the Wing and Gong
 * search) checks each transaction against a write-once register. That model excludes forgotten transactions and
 * transactions without prepared branches.
 */
@NullMarked
package dev.concordat.verification.chaos.crash;

import org.jspecify.annotations.NullMarked;

/**
 * The atomicity probe, which generates applications from a seed, runs them on real databases and verifies the resulting
 * rows. Plans, histories and the oracle are pure; only the other classes use Spring, databases and processes.
 *
 * <p>A plan of {@code ProbeIT} is a tree of local transactions and calls across three services with several databases
 * each, using JPA, JDBC, savepoints, {@code REQUIRES_NEW}, six HTTP clients, {@code flatMap} and callback chains, gRPC,
 * threads, retries, redirects, swallowed exceptions and a faulty proxy. The third service
 * begins every fourth plan, with early prepare unless the plan selects a conversation. The oracle
 * then reads every database:
 *
 * <ul>
 *   <li>after a commit, each write whose local transaction and calls succeeded exists exactly once, and no other write
 *       exists;
 *   <li>after an abort, only explicitly independent writes exist;
 *   <li>the initiator observed the same outcome, and a plan without faults commits.
 * </ul>
 *
 * <p>CI runs 100 seeds; a failing plan is shrunk. After every 50 plans, nothing may stay prepared or open for 10 s.
 * Meanwhile a worker runs sequential read-then-write transactions, which must lose no update.
 *
 * <p>The probe and {@code BookshopIT} run in a production-like setup: host names on separate loopback addresses,
 * context paths, HikariCP, Spring Security with CSRF, nginx in front of one service, a worker without a web server, and
 * a SIGTERM restart every 500 plans. Without nginx or those addresses (macOS) they log a warning and simplify the
 * setup; {@code CI_DEPLOYMENT=required} makes that a failure.
 *
 * <p>{@code ProbeKillsIT} runs such plans on 127.0.0.1 and kills the initiator, a participant or the leader, each at
 * every named moment in turn. It allows 30 s for recovery.
 *
 * <p>With {@code -Dprobe.early-prepare=true}, its transactions prepare early unless a plan selects a conversation, in any
 * repertoire.
 *
 * <p>With {@code -Dprobe.repertoire=contextless}, {@code ProbeIT} adds the common pool,
 * parallel streams and an unwrapped JDK pool, whose rejected work must leave no row. {@code .ci/release} runs 50.
 *
 * <p>With {@code -Dprobe.repertoire=mixed}, both tests put some databases of each service on MariaDB, add MyBatis, TCC
 * branches and outbox messages to an embedded Artemis, and {@code ProbeKillsIT} also kills the MariaDB server. Each TCC
 * try must be confirmed or cancelled exactly once, as the outcome requires, and after deduplication by id the broker
 * must have exactly the committed messages.
 *
 * <pre>
 * mvn -Pslow -Dskip.unit.tests -pl verification/system/features -am verify -Dit.test=ProbeIT -Dprobe.first=1 -Dtest.factor=50
 * mvn -Pslow -Dskip.unit.tests -pl verification/system/features -am verify -Dit.test=ProbeKillsIT -Dprobe.repertoire=mixed -Dprobe.kills.runs=2000 -Dprobe.kills=38
 * </pre>
 *
 * <p>With {@code -Dprobe.repertoire=tickets}, {@code ProbeKillsIT} drives a ticket shop with Spring Data JPA,
 * open-in-view, generated ids, {@code @Version}, two tenants ({@code @TenantId}) and a persistence unit each on
 * PostgreSQL and MariaDB. Its plans mix branches, tries, messages and independent transactions, also while a changed
 * entity is unsaved. They update shared balances under transaction locks and a {@code LockRegistry}. The oracle reads
 * the shop's tables: each row must have the right state and tenant, and each balance must equal its postings.
 *
 * <pre>
 * mvn -Pslow -Dskip.unit.tests -pl verification/system/features -am verify -Dit.test=ProbeKillsIT -Dprobe.repertoire=tickets -Dprobe.kills.runs=1000 -Dprobe.kills=75
 * </pre>
 *
 * <p>{@code PlanGenerator} generates a plan, {@code Interpreter} runs it, and {@code Oracle} verifies the databases.
 */
@NullMarked
package dev.concordat.verification.probe;

import org.jspecify.annotations.NullMarked;

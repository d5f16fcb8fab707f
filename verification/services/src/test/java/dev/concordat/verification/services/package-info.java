/**
 * Runs generated plans on generated services, and checks that the starter is atomic, transparent and clean.
 *
 * <p>In {@code GeneratedServicesIT}, a seed chooses a service (database, pool, data access, client, settings) and 25
 * plans (features, threads, values, steps, ending, a second request). A caller and a callee run each plan. A third copy
 * with {@code concordat.enabled=false} repeats what committed.
 *
 * <ul>
 *   <li>Atomic: a failed request leaves no row or message, and plain reads see no undecided write.
 *   <li>Transparent: a committed request has the rows, messages and response of the third copy.
 *   <li>Clean: nothing stays prepared or locked, pooled connections are unchanged, and plain reads and writes are
 *       correct.
 *   <li>The only refusals are the documented ones in {@code Manual}.
 * </ul>
 *
 * <p>CI runs a fixed set that covers every possible pair of values ({@code PairwiseTest}), and {@code -Psoak} runs 200
 * random services. A failure prints its seed and the smallest failing service and plan that three minutes of shrinking
 * find. As a negative control, each of these seeds fails on 0.4. Seed 1 loses a plain insert, and plan 4 of seed 20 an update:
 *
 * <pre>
 * verification/services/on-release 0.4 -Dservices.seed=0 -Dservices.count=40 -Dservices.shrink=0 -Dservices.wait=20
 * </pre>
 *
 * <p>The services share one JVM, and use the test kit's coordinator and a fake JMS broker. A kill ends no process: it
 * cuts all of the callee's connections before the commit, ends its lease and starts a new context. {@code ProbeKillsIT}
 * kills processes, including the initiator.
 */
package dev.concordat.verification.services;

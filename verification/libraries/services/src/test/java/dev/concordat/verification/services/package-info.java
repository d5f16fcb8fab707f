/**
 * Runs generated plans on generated services, and checks that the starter is atomic, transparent and clean.
 *
 * <p>In {@code GeneratedServicesIT}, a seed chooses a service (database, pool, data access, client, settings) and 25
 * plans (features, threads, values, steps, ending, a second request). A caller and a callee run each plan. A third copy
 * with {@code concordat.enabled=false} repeats what committed. One service in five uses early prepare,
 * unless a plan selects a conversation.
 *
 * <ul>
 *   <li>Atomic: a failed request leaves no row or message, and plain reads see no undecided write.
 *   <li>Transparent: a committed request has the rows, messages and response of the third copy.
 *   <li>Clean: nothing stays prepared or locked, pooled connections are unchanged, and plain reads and writes are
 *       correct.
 *   <li>The only refusals are the documented ones in {@code Manual}.
 * </ul>
 *
 * <p>{@code .ci/release services} runs a fixed set that covers every possible pair of values ({@code PairwiseTest}). Without options, the test runs the three
 * services that add the most pairs to that set, and {@code -Dservices.count=200} runs 200 random services.
 *
 * <p>A failure prints its seed and the smallest failing service and plan that three minutes of shrinking
 * find.
 *
 * <p>The services share one JVM, and use the test kit's coordinator and a fake JMS broker. A kill ends no process: it
 * cuts all of the callee's connections before the commit, ends its lease and starts a new context. {@code ProbeKillsIT}
 * kills processes, including the initiator.
 *
 * <h2>The comparison with a monolith</h2>
 *
 * <p>{@code MonolithComparisonIT} tests the default rules against a reference that does not know the
 * manual. It runs each generated <em>script</em> on three services, and on a {@code Monolith}: the same beans on one
 * thread, without the starter, under one {@code @Transactional(rollbackFor = Exception.class)} per database.
 *
 * <p>A script is a sequential tree of annotated methods and calls, including calls back to a waiting service. With and
 * without a local transaction, it reads its writes, updates rows again, publishes events, sends messages and uses
 * Spring's cache. Most initiating methods have both annotations. With JPA they load an entity, change it by setters,
 * cascade, call and change it again, with open-in-view on and off. Checked exceptions, unchecked
 * ones and duplicate keys propagate. These must be equal:
 *
 * <ul>
 *   <li>the response or the type of the exception, and the result of every step;
 *   <li>the rows of each database, and what a later request reads through the caches;
 *   <li>the events of each request and phase, and the messages of each request, in order.
 * </ul>
 *
 * <p>Different requests have no common order of events or messages. The monolith's cache is cleared after a rollback, because
 * the services must not serve aborted values. {@code Exemption} lists the code that the generator avoids, each with its
 * reason. Scripts have no caught failures, tasks, locks, suspended transactions or shared databases; the guide lists
 * how those differ.
 *
 * <p>{@code MonolithControlIT} shows that each kind of difference is found without a global transaction. {@code .ci/release services}
 * runs 25 scripts on each of seven services, which cover all pools, libraries and both databases. Without options, the test runs two of them. A failure prints a shrunk script and the
 * options that replay it. This runs 2,000 scripts, from a random seed or from {@code -Dscripts.seed}:
 *
 * <pre>
 * mvn -pl verification/libraries/services -am -Dtest=none -Dit.test=MonolithComparisonIT -Dscripts.services=20 -Dscripts.count=100 verify
 * </pre>
 */
package dev.concordat.verification.services;

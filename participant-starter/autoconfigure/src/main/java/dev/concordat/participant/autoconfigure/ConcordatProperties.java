package dev.concordat.participant.autoconfigure;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.sql.init.DatabaseInitializationMode;

/**
 * Settings of a participant and initiator.
 *
 * @param enabled Whether to enable the starter.
 * @param clusterId Cluster id of the coordinators.
 * @param timeout Default time allowed for a global transaction until its decision.
 * @param awaitCompletion Maximum time that a method waits after the decision until all databases show the commit. Defaults
 *     to concordat.coordinator.decision-budget. With 0, a read-modify-write right after the commit can lose an update.
 * @param coordinator connection to the coordinators
 * @param participant how this service participates
 * @param propagation which hosts receive the global transaction
 * @param phaseTwo how commits and rollbacks are executed
 * @param recovery how branches in doubt are finished
 */
@ConfigurationProperties("concordat")
public record ConcordatProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("concordat") String clusterId,
        @DefaultValue("30s") Duration timeout,
        Duration awaitCompletion,
        @DefaultValue Coordinator coordinator,
        @DefaultValue Participant participant,
        @DefaultValue Propagation propagation,
        @DefaultValue PhaseTwo phaseTwo,
        @DefaultValue Recovery recovery) {

    public ConcordatProperties {
        awaitCompletion = Objects.requireNonNullElse(awaitCompletion, coordinator.decisionBudget());
    }

    /**
     * Connection to the coordinators.
     *
     * @param urls Base URLs of the coordinator nodes.
     * @param token Bearer token sent to the coordinators.
     * @param tokenFile File that contains the coordinator token. Reloaded when it changes.
     * @param sslBundle SSL bundle for HTTPS, with the coordinators' CA and this service's client certificate.
     * @param connectTimeout Connect timeout of one attempt.
     * @param requestTimeout Response timeout of one attempt.
     * @param hedgeAfter Time without a response after which the request is also sent to the next coordinator.
     * @param decisionBudget Maximum total time to get a decision, including retries.
     * @param abortBudget Maximum time that the caller waits to send an abort, including retries.
     */
    public record Coordinator(
            @DefaultValue List<URI> urls,
            @Nullable String token,
            @Nullable String tokenFile,
            @Nullable String sslBundle,
            @DefaultValue("1s") Duration connectTimeout,
            @DefaultValue("5s") Duration requestTimeout,
            @DefaultValue("500ms") Duration hedgeAfter,
            @DefaultValue("15s") Duration decisionBudget,
            @DefaultValue("2s") Duration abortBudget) {}

    /**
     * How this service participates in global transactions.
     *
     * @param name Participant name, shared by all instances. Defaults to spring.application.name.
     * @param url URL at which other instances forward calls to this instance. Defaults to the address that
     *     reaches the coordinators, and the server's port.
     * @param instance Name of this instance. Random by default.
     * @param dataSource Bean name of the only DataSource that participates. By default, all that are not excluded do.
     * @param excludedDataSources Names of DataSource beans, or beans that hold a DataSource, that do not participate.
     *     Their writes are not atomic.
     * @param initializeSchema Whether to create the starter's tables: always or never. The value embedded means
     *     never.
     * @param lockTimeout Lock timeout inside a branch, unless the session sets one. Use 0 for no timeout.
     * @param slotReserve Number of free prepared-transaction slots at which new branches are rejected.
     * @param slotWait Maximum wait for a prepared-transaction slot before the call fails with 503.
     * @param maxHeld Maximum open conversations per database on this instance. Further ones wait. Defaults to half
     *     the connection pool, plus a reserve for transactions that hold a connection elsewhere. Never exceeds the
     *     pool size minus one.
     * @param drain Maximum time that a graceful shutdown waits for open conversations and prepared branches. If it
     *     is not set, conversations get spring.lifecycle.timeout-per-shutdown-phase, unless server.shutdown is immediate.
     * @param leaseTtl Lifetime of this instance's registration.
     * @param leaseInterval Interval at which the registration is renewed.
     * @param maxSilence Time without a successful registration after which new branches are rejected. Use 0 to never
     *     reject.
     */
    public record Participant(
            @Nullable String name,
            @Nullable URI url,
            @Nullable String instance,
            @Nullable String dataSource,
            @DefaultValue Set<String> excludedDataSources,
            @DefaultValue("always") DatabaseInitializationMode initializeSchema,
            @DefaultValue("10s") Duration lockTimeout,
            @DefaultValue("2") int slotReserve,
            @DefaultValue("500ms") Duration slotWait,
            @Nullable Integer maxHeld,
            @DefaultValue("5s") Duration drain,
            @DefaultValue("15s") Duration leaseTtl,
            @DefaultValue("5s") Duration leaseInterval,
            @DefaultValue("30s") Duration maxSilence) {

        /** Whether the starter creates its tables. */
        boolean createsSchema() {
            return initializeSchema == DatabaseInitializationMode.ALWAYS;
        }
    }

    /**
     * Which hosts receive the global transaction.
     *
     * @param hosts Hosts that participate, as host, host:port, *.suffix or a URL. Calls to others are read-only.
     * @param excludedHosts Hosts that get no header, even if they match hosts. Their writes are not atomic.
     */
    public record Propagation(
            @DefaultValue({"127.0.0.1", "localhost", "[::1]"})
            List<String> hosts,

            @DefaultValue List<String> excludedHosts) {}

    /**
     * How commits and rollbacks are executed.
     *
     * @param poolSize Dedicated threads and connections per database that finish branches.
     * @param patience Maximum time for one batch of phase two. Unfinished branches are retried.
     * @param lockTimeout Maximum time that an abort waits for a branch that is still working.
     */
    public record PhaseTwo(
            @DefaultValue("8") int poolSize,
            @DefaultValue("4s") Duration patience,
            @DefaultValue("500ms") Duration lockTimeout) {}

    /**
     * How branches in doubt are finished.
     *
     * @param interval Interval between scans for in-doubt branches. An idle service scans every 5 s.
     * @param grace Age at which the service starts to query the outcome of a prepared branch.
     * @param timeoutWhenShort Timeout of undecided prepared branches while slots are scarce. At least four times the
     *     recent commit duration applies.
     * @param startWait Maximum time that startup waits for previously prepared branches, so that migrations do not
     *     block on their locks. Use 0 to not wait.
     */
    public record Recovery(
            @DefaultValue("1s") Duration interval,
            @DefaultValue("3s") Duration grace,
            @DefaultValue("5s") Duration timeoutWhenShort,
            @DefaultValue("30s") Duration startWait) {}
}

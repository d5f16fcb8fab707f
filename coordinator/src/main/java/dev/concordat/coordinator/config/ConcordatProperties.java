package dev.concordat.coordinator.config;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The configuration properties of a coordinator node (contract.md 5).
 *
 * @param nodeId Id of this node. Unique in the cluster and never reused. Defaults to n1 for a single node.
 * @param clusterId Id of the cluster, the same on all nodes and services. Part of each prepared transaction's name.
 * @param dataDir Directory for this node's log and snapshots. Not shared with other nodes.
 * @param url URL at which clients reach this node. Derived from server.address and server.port by default.
 * @param maxLifetime Maximum transaction timeout, and the age at which an unknown transaction id counts as forgotten.
 * @param maxSagaLifetime Maximum timeout of a saga. The same on all nodes.
 * @param maxLockTtl Maximum ttl of a timed lock. Defaults to seven days, or to max-lifetime if that is longer.
 * @param awaitLimit Maximum time that a commit request waits for its branches to acknowledge.
 * @param outcomeRetention How long finished transactions are kept. At least max-lifetime, which is the default.
 */
@ConfigurationProperties("concordat")
public record ConcordatProperties(
        @Nullable String nodeId,
        @DefaultValue("concordat") String clusterId,
        @DefaultValue("./concordat-data") String dataDir,
        @Nullable String url,
        @DefaultValue Disk disk,
        @DefaultValue Raft raft,
        @DefaultValue Restore restore,
        @DefaultValue Participants participants,
        @DefaultValue("PT1H") Duration maxLifetime,
        @DefaultValue("P30D") Duration maxSagaLifetime,
        @Nullable Duration maxLockTtl,
        @DefaultValue("PT5S") Duration awaitLimit,
        @Nullable Duration outcomeRetention,
        @DefaultValue History history,
        @DefaultValue Console console,
        @DefaultValue Security security) {

    /**
     * The disk of the data directory.
     *
     * @param minFree Free disk space below which new transactions are rejected.
     */
    public record Disk(@DefaultValue("128MB") DataSize minFree) {}

    /**
     * The replicated log.
     *
     * @param address Host and port on which this node listens for Raft traffic.
     * @param members Initial voters, each as name=host:port. Omit for a single node.
     * @param electionTimeout Minimum time without a leader before an election; the maximum is four times this. Lower
     *     values speed up failover, and higher values tolerate longer pauses.
     * @param generation Generation of the cluster, the same on all nodes. Increment it for each restore from a backup.
     * @param sslBundle SSL bundle with this node's certificate and the members' CA. Enables mutual TLS between nodes.
     * @param certificateName DNS name that every member's certificate must contain. Needed if the CA also signs other
     *     certificates.
     * @param trustedNetwork Whether only cluster members can reach the Raft port. Required beyond loopback without an
     *     SSL bundle.
     */
    public record Raft(
            @Nullable String address,
            @Nullable List<String> members,
            @DefaultValue("PT0.3S") Duration electionTimeout,
            @Nullable String sslBundle,
            @Nullable String certificateName,
            @DefaultValue("false") boolean trustedNetwork,
            @DefaultValue("1") int generation) {}

    /**
     * Creates a new cluster from a backup, in an empty data directory.
     *
     * @param from Backup file to restore into an empty data directory.
     * @param lostUntil Five minutes after the lost cluster last ran. Defaults to five minutes from now, or to now for a new log
     *     without a backup.
     */
    public record Restore(@Nullable String from, @Nullable Instant lostUntil) {}

    /**
     * The services that participate in transactions.
     *
     * @param allowedUrls Callback URLs that the node may call, as scheme://host[:port][/path]. The host may be a
     *     pattern *.suffix or a CIDR range. Defaults to HTTP on loopback.
     * @param sslBundle SSL bundle for HTTPS callbacks, with the client certificate and the participants' CA.
     */
    public record Participants(
            @Nullable List<String> allowedUrls, @Nullable String sslBundle) {}

    /**
     * A searchable database of completed transactions and operator actions. The same on every node.
     *
     * @param url JDBC URL of a dedicated PostgreSQL database or schema for the transaction history. Omit to keep no
     *     history.
     * @param username User that owns the history database and creates its tables.
     * @param password Password of the history user.
     * @param keep How long the history keeps a finished transaction, in whole days.
     */
    public record History(
            @Nullable String url,
            @Nullable String username,
            @Nullable String password,
            @DefaultValue("P30D") Duration keep) {

        @Override
        public String toString() {
            return "History[secrets not shown]";
        }
    }

    /**
     * The web console.
     *
     * @param traceUrl URL template for the console's trace links, with the placeholder {trace} or {transaction}.
     */
    public record Console(@Nullable String traceUrl) {}

    /**
     * Authentication of callers, and of this node to participants. Tokens are never logged. To listen beyond loopback,
     * callers must be known by a token file, a shared token, JWTs or certificates; each call of the API then needs one.
     *
     * @param token Shared token for anonymous callers. Grants every role except operator.
     * @param tokenFile File with one principal, its roles and its token per line. Reloaded when it changes.
     * @param operatorToken Shared token for anonymous operators.
     * @param participantToken Bearer token sent with every callback to a participant.
     * @param participantTokenFile File that contains the participant token. Reloaded when it changes.
     * @param certificates Roles of clients that present certificates.
     * @param rateLimit Maximum requests per second for each principal, or 0 for no limit.
     * @param jwt tokens of an OAuth 2 or OpenID Connect server
     */
    public record Security(
            @Nullable String tokenFile,
            @Nullable String token,
            @Nullable String operatorToken,
            @Nullable String participantToken,
            @Nullable String participantTokenFile,
            @DefaultValue Certificates certificates,
            @DefaultValue("0") int rateLimit,
            @DefaultValue Jwt jwt) {

        @Override
        public String toString() {
            return "Security[secrets not shown]";
        }
    }

    /**
     * Callers by the common name of their certificates, where the API asks for them (server.ssl.client-auth). A caller not
     * listed is a service of that name.
     *
     * @param operators Certificate common names that have the operator role.
     * @param viewers Certificate common names that have the viewer role.
     */
    public record Certificates(
            @DefaultValue List<String> operators,
            @DefaultValue List<String> viewers) {}

    /**
     * JSON Web Tokens that callers have from an authorization server; off unless issuer, keys and audience are set.
     *
     * @param issuer Required value of the iss claim.
     * @param jwkSetUri HTTPS URL of the authorization server's key set.
     * @param audience Value that the aud claim must contain.
     * @param principalClaim Claim that holds the principal's name. For a participant it must equal the participant
     *     name.
     * @param rolesClaim Claim that holds the roles, as a list or separated by spaces. Use a dot for a nested claim.
     * @param roles what the server calls the roles
     */
    public record Jwt(
            @Nullable String issuer,
            @Nullable String jwkSetUri,
            @Nullable String audience,
            @DefaultValue("sub") String principalClaim,
            @DefaultValue("roles") String rolesClaim,
            @DefaultValue RoleNames roles) {}

    /**
     * Values of the roles' claim.
     *
     * @param client Value of the roles claim that grants the client role.
     * @param participant Value of the roles claim that grants the participant role.
     * @param operator Value of the roles claim that grants the operator role.
     * @param viewer Value of the roles claim that grants the viewer role.
     */
    public record RoleNames(
            @DefaultValue("client") String client,
            @DefaultValue("participant") String participant,
            @DefaultValue("operator") String operator,
            @DefaultValue("viewer") String viewer) {}
}

package dev.concordat.participant.internal.spring.properties;

import java.util.Set;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The checks for databases that can lose a branch, or expose one that aborts.
 *
 * @param unflushedCommits How to treat a database that does not flush its commits, as with fsync=off: allow, or reject, which
 *     stops the start and refuses new branches.
 * @param asynchronousReplicas How to treat a database with asynchronous replication: allow, or reject, which stops the start and
 *     refuses new branches.
 * @param allowedBinaryLogReaders User names of all accounts that may stream the binary log of MySQL or MariaDB, which has aborted
 *     writes. Include those of replicas. By default, only sessions that the server shows as replicas may.
 */
@ConfigurationProperties("concordat.participant")
public record DurabilityProperties(
        @DefaultValue("reject") Mode unflushedCommits,
        @DefaultValue("reject") Mode asynchronousReplicas,
        @DefaultValue Set<String> allowedBinaryLogReaders) {

    /** What happens to such a database. */
    public enum Mode {
        ALLOW,
        REJECT
    }

    public static DurabilityProperties read(Environment environment) {
        return Binder.get(environment).bindOrCreate("concordat.participant", DurabilityProperties.class);
    }
}

package dev.concordat.participant.internal.spring.properties;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The startup checks for databases that can lose a branch.
 *
 * @param unflushedCommits How to treat a database that does not flush its commits, as with fsync=off: allow, or reject, which
 *     stops the start.
 * @param asynchronousReplicas How to treat a database with asynchronous replication: allow, or reject, which stops the start.
 */
@ConfigurationProperties("concordat.participant")
public record DurabilityProperties(
        @DefaultValue("reject") Mode unflushedCommits,
        @DefaultValue("reject") Mode asynchronousReplicas) {

    /** What happens to such a database. */
    public enum Mode {
        ALLOW,
        REJECT
    }

    public static DurabilityProperties read(Environment environment) {
        return Binder.get(environment).bindOrCreate("concordat.participant", DurabilityProperties.class);
    }
}

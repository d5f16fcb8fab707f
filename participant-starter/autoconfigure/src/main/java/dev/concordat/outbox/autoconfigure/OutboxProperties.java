package dev.concordat.outbox.autoconfigure;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;
import org.springframework.util.unit.DataSize;

/**
 * Settings of the outbox.
 *
 * @param enabled Whether sends inside a global transaction are stored and published after the commit.
 * @param maxMessageSize Size, including headers, above which a send is rejected.
 * @param pollInterval Interval at which the relay looks for messages when no commit wakes it.
 * @param batchSize Maximum number of messages that the relay reads at a time.
 */
@ConfigurationProperties("concordat.outbox")
record OutboxProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("1MB") DataSize maxMessageSize,
        @DefaultValue("1s") Duration pollInterval,
        @DefaultValue("1000") int batchSize) {

    OutboxProperties {
        Assert.isTrue(maxMessageSize.toBytes() > 0, "concordat.outbox.max-message-size must be positive");
        Assert.isTrue(pollInterval.toMillis() > 0, "concordat.outbox.poll-interval must be at least 1ms");
        Assert.isTrue(batchSize > 0, "concordat.outbox.batch-size must be positive");
    }
}

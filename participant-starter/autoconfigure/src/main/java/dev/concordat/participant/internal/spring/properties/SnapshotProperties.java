package dev.concordat.participant.internal.spring.properties;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Consent to consistent reads.
 *
 * @param snapshots Whether consistent reads and backups may include this service. Each briefly pauses its commits.
 */
@ConfigurationProperties("concordat.participant")
public record SnapshotProperties(@DefaultValue("false") boolean snapshots) {}

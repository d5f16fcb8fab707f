package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.spi.ParticipantResource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Import;

/**
 * Makes an application with a {@link ParticipantResource} bean a participant, even without a DataSource. An auto-configuration that
 * declares such a bean must be ordered before this one.
 */
@AutoConfiguration(after = {ConcordatAutoConfiguration.class, ParticipantAutoConfiguration.class})
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnBean(ParticipantResource.class)
@Import(ResourceConfiguration.class)
class ResourceAutoConfiguration {}

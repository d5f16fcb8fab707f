package dev.concordat.coordinator.config;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The coordinator for MicroProfile LRA.
 *
 * @param enabled Whether to serve the MicroProfile LRA coordinator API under /lra-coordinator. The same on all nodes.
 * @param url Prefix of LRA ids: the load balancer's URL, ending in /lra-coordinator. Defaults to the URL that the
 *     client used to start the LRA.
 */
@ConfigurationProperties("concordat.lra")
record LraProperties(
        @DefaultValue("false") boolean enabled, @Nullable String url) {}

package dev.concordat.coordinator.config;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Complements {@link ConcordatProperties.Raft}, whose components are published and therefore fixed.
 *
 * @param renewNodeId Whether a node with an empty data directory adds a random suffix to its id if the running cluster
 *     has no member at its address. For pods, whose names are reused.
 */
@ConfigurationProperties("concordat.raft")
record NodeIdProperties(@DefaultValue("false") boolean renewNodeId) {}

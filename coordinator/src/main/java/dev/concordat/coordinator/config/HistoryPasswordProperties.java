package dev.concordat.coordinator.config;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Complements {@link ConcordatProperties.History}, whose components are published and therefore fixed.
 *
 * @param passwordFile File that contains the password of the history user. Reloaded when it changes.
 */
@ConfigurationProperties("concordat.history")
record HistoryPasswordProperties(@Nullable String passwordFile) {}

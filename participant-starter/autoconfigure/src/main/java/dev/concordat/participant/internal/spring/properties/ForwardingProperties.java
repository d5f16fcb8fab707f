package dev.concordat.participant.internal.spring.properties;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * How an instance forwards a call to the one that holds its transaction.
 *
 * @param sslBundle SSL bundle for the calls that this instance forwards to other instances over HTTPS. Defaults to the JVM's
 *     trust store, without a client certificate.
 */
@ConfigurationProperties("concordat.participant.forwarding")
public record ForwardingProperties(@Nullable String sslBundle) {}

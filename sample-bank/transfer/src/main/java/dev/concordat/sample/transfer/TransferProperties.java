package dev.concordat.sample.transfer;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of the transfer service.
 *
 * @param banks base URL of each bank by its name
 * @param timeout longest duration of a transfer or an audit until its decision; also sets {@code concordat.timeout}
 */
@ConfigurationProperties("transfer")
record TransferProperties(
        Map<String, URI> banks, @DefaultValue("10s") Duration timeout) {}

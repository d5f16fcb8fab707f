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
 * @param earlyPrepare whether the banks prepare when their calls return, instead of holding a connection until the commit
 */
@ConfigurationProperties("transfer")
record TransferProperties(
        Map<String, URI> banks,
        @DefaultValue("10s") Duration timeout,
        @DefaultValue("false") boolean earlyPrepare) {}

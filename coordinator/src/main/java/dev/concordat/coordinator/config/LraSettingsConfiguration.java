package dev.concordat.coordinator.config;

import dev.concordat.coordinator.lra.LraSettings;
import dev.concordat.coordinator.runtime.SagaLimits;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Validates the LRA properties. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(LraProperties.class)
class LraSettingsConfiguration {

    private static final Pattern BASE_URL = Pattern.compile("https?://[\\w.:\\[\\]-]+(/[\\w.~-]+)*" + LraSettings.PATH);

    @Bean
    LraSettings lraSettings(LraProperties properties, NodeSettings settings, SagaLimits sagaLimits) {
        String url = properties.url();
        if (url != null && !BASE_URL.matcher(url).matches()) {
            throw new InvalidConfigurationException(
                    "concordat.lra.url",
                    "'" + url + "' is not the URL of an LRA coordinator",
                    "Write http://host:port" + LraSettings.PATH + ", as services reach the load balancer");
        }
        return new LraSettings(url, settings.awaitLimit(), sagaLimits.maxLifetime());
    }
}

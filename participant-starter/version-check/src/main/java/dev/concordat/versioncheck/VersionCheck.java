package dev.concordat.versioncheck;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * Stops the start if Concordat's artifacts differ in version, before their shared internal types cause a linkage error. It
 * reads the Maven descriptors, which the jars of all releases have. A directory of classes has none, and is accepted.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class VersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final List<String> ARTIFACTS = List.of(
            "concordat-spring-boot-starter",
            "concordat-spring-boot3-starter",
            "concordat-participant-core",
            "concordat-participant-jdbc",
            "concordat-participant-features",
            "concordat-participant-http",
            "concordat-participant-rpc",
            "concordat-participant-libraries",
            "concordat-participant-autoconfigure",
            "concordat-test",
            "concordat-outbox",
            "concordat-protocol",
            "concordat-db-migrations");

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        Map<String, List<String>> byVersion = new TreeMap<>();
        for (String artifact : ARTIFACTS) {
            Resource descriptor =
                    context.getResource("classpath:META-INF/maven/dev.concordat/" + artifact + "/pom.properties");
            if (descriptor.exists()) {
                byVersion
                        .computeIfAbsent(versionIn(descriptor), version -> new ArrayList<>())
                        .add(artifact);
            }
        }
        if (byVersion.size() > 1) {
            throw new IllegalStateException("Concordat's artifacts must have the same version, but the class path has "
                    + byVersion.entrySet().stream()
                            .map(entry -> entry.getKey() + " of " + entry.getValue())
                            .collect(Collectors.joining(" and "))
                    + ". Import the BOM dev.concordat:concordat-bom, and remove the versions from these dependencies.");
        }
    }

    private static String versionIn(Resource descriptor) {
        try {
            return PropertiesLoaderUtils.loadProperties(descriptor).getProperty("version", "unknown");
        } catch (IOException e) {
            throw new UncheckedIOException("Could not read " + descriptor, e);
        }
    }
}

package dev.concordat.participant.internal.spring.startup;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NativeDetector;

/**
 * Stops the start in a native image, or if the starter does not match the Spring Boot version, before a linkage error
 * would. It runs on unsupported versions too, so it uses only long-standing Spring APIs.
 */
final class SupportedBoot implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    static final String BOOT_3_STARTER = "concordat-spring-boot3-starter";
    static final String BOOT_4_STARTER = "concordat-spring-boot-starter";

    private static final Logger LOG = LoggerFactory.getLogger(SupportedBoot.class);
    private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\b");
    private static final int NEWEST_TESTED_MINOR = 2;

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        if ("false".equalsIgnoreCase(context.getEnvironment().getProperty("concordat.enabled"))) {
            return;
        }
        rejectNativeImage();
        List<String> starters = Stream.of(BOOT_3_STARTER, BOOT_4_STARTER)
                .filter(name -> context.getResource("classpath:META-INF/concordat/" + name)
                        .exists())
                .toList();
        check(String.valueOf(SpringBootVersion.getVersion()), starters);
    }

    static void rejectNativeImage() {
        if (NativeDetector.inNativeImage()) {
            throw new InvalidSettingException(
                    "A GraalVM native image is unsupported: Concordat creates proxies and uses reflection at run time.",
                    "Run the application on a JVM. Spring AOT and the JVM's AOT cache shorten its startup there.");
        }
    }

    /**
     * Accepts a version that it cannot parse. A newer minor version of Spring Boot 4 only causes a warning, because it
     * keeps the APIs of its predecessors.
     */
    static void check(String boot, List<String> starters) {
        Matcher version = VERSION.matcher(boot);
        if (!version.lookingAt()) {
            return;
        }
        int major = Integer.parseInt(version.group(1));
        int minor = Integer.parseInt(version.group(2));
        if (major != 4 && !(major == 3 && minor >= 5)) {
            throw new InvalidSettingException(
                    "Concordat does not support Spring Boot " + boot + ": use Spring Boot 3.5 with dev.concordat:"
                            + BOOT_3_STARTER + ", or Spring Boot 4.0 to 4.2 with dev.concordat:" + BOOT_4_STARTER + ".",
                    "Change the Spring Boot version in the application's build.");
        }
        String requiredStarter = major == 3 ? BOOT_3_STARTER : BOOT_4_STARTER;
        String otherStarter = major == 3 ? BOOT_4_STARTER : BOOT_3_STARTER;
        if (!starters.equals(List.of(requiredStarter))) {
            throw new InvalidSettingException(
                    "Spring Boot " + boot + " needs dev.concordat:" + requiredStarter
                            + (starters.contains(otherStarter) ? " instead of " + otherStarter : "") + ".",
                    "Make it the only Concordat starter among the application's dependencies.");
        }
        if (major == 4 && minor > NEWEST_TESTED_MINOR) {
            LOG.warn("This version of Concordat is tested with Spring Boot 3.5 and 4.0 to 4.2 only, version={}", boot);
        }
    }
}

package dev.concordat.participant.internal.spring.startup;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.spring.settings.TrainingRun;
import dev.concordat.protocol.internal.settings.CredentialsCheck;
import dev.concordat.protocol.internal.settings.SettingFinding;
import dev.concordat.protocol.internal.settings.SettingFinding.Severity;
import dev.concordat.protocol.internal.settings.SettingsCheck;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Reports {@code concordat.*} keys that would be ignored or misread. An unknown key is normally a warning, because the
 * application may use the prefix too. A near miss of a security property stops the start: it would leave that protection off.
 * So does a credential whose variable is not set. Runs before any bean is created.
 */
public final class StarterSettings {

    private static final Logger LOG = LoggerFactory.getLogger(StarterSettings.class);
    private static final String ENABLED = "concordat.enabled";
    private static final String DISCOVERY_TYPE = "concordat.discovery.type";

    private static final List<String> CREDENTIALS = List.of(
            "concordat.propagation.secrets",
            "concordat.coordinator.token",
            "concordat.coordinator.clusters.*.token",
            "concordat.discovery.password");

    private StarterSettings() {}

    /** Returns the credentials whose variable is not set or is empty. */
    public static List<SettingFinding> findUnsetCredentials(ConfigurableEnvironment environment) {
        return AotSwitches.isProcessing() || TrainingRun.isActive()
                ? List.of()
                : CredentialsCheck.run(environment, CREDENTIALS);
    }

    public static void check(ConfigurableEnvironment environment) {
        checkEnabled(environment.getProperty(ENABLED, "true"));
        checkDiscoveryType(environment.getProperty(DISCOVERY_TYPE, ""));
        Map<Severity, List<SettingFinding>> findings = Stream.concat(
                        SettingsCheck.run(environment, "", StarterSettings::isSecurity, false).stream(),
                        findUnsetCredentials(environment).stream())
                .collect(Collectors.groupingBy(SettingFinding::severity));
        findings.getOrDefault(Severity.WARNING, List.of())
                .forEach(finding -> LOG.warn("A property needs attention, problem={}", describe(finding)));
        List<SettingFinding> fatal = findings.get(Severity.FATAL);
        if (fatal != null) {
            throw new InvalidSettingException(
                    fatal.stream().map(StarterSettings::describe).collect(Collectors.joining("\n")),
                    "Correct or remove " + keys(fatal) + ".");
        }
    }

    private static String describe(SettingFinding finding) {
        return finding.key() + ": " + finding.problem() + ". " + finding.remedy() + ".";
    }

    private static String keys(List<SettingFinding> findings) {
        return findings.stream().map(SettingFinding::key).distinct().collect(Collectors.joining(", "));
    }

    private static boolean isSecurity(String property) {
        return property.contains("token") || property.contains("ssl") || property.contains("secrets");
    }

    private static void checkDiscoveryType(String value) {
        if (!value.isEmpty() && !value.equalsIgnoreCase("etcd")) {
            LOG.warn(
                    "A property needs attention, problem={}",
                    DISCOVERY_TYPE + ": '" + value
                            + "' is ignored. Write exactly etcd, or remove it to use the application's DiscoveryClient.");
        }
    }

    /**
     * Spring's condition treats every value but {@code false} as on, although its binder reads these as off. The value
     * {@code false} itself arrives here only after a build with Spring AOT, and {@link AotSwitches} reports it.
     */
    private static void checkEnabled(String value) {
        if (!value.equalsIgnoreCase("false") && value.strip().matches("(?i)false|off|no|0")) {
            throw new InvalidSettingException(
                    ENABLED + " is '" + value + "', which does not switch the starter off.",
                    "Write exactly " + ENABLED + "=false, without blanks.");
        }
    }
}

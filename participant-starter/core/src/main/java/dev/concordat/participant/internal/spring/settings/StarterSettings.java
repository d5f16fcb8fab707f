package dev.concordat.participant.internal.spring.settings;

import dev.concordat.participant.internal.support.Recommended;
import dev.concordat.protocol.internal.settings.SettingFinding;
import dev.concordat.protocol.internal.settings.SettingsCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Reports {@code concordat.*} keys that would be ignored or misread. An unknown key is normally a warning, because the
 * application may use the prefix too. A near miss of a security property stops the start: it would leave that protection off.
 */
public final class StarterSettings {

    private static final Logger LOG = LoggerFactory.getLogger(StarterSettings.class);
    private static final String ENABLED = "concordat.enabled";
    private static final String DISCOVERY_TYPE = "concordat.discovery.type";
    private static final String SINGLE_TRANSACTION = "concordat.single-transaction";

    private StarterSettings() {}

    public static void check(ConfigurableEnvironment environment) {
        checkEnabled(environment.getProperty(ENABLED, "true"));
        var unused = Defaults.selected(environment);
        checkDiscoveryType(environment.getProperty(DISCOVERY_TYPE, ""));
        for (SettingFinding finding : SettingsCheck.run(environment, "", StarterSettings::isSecurity, false)) {
            String problem = finding.key() + ": " + finding.problem() + ". " + finding.remedy() + ".";
            if (finding.fatal()) {
                throw new InvalidSettingException(problem, "Correct or remove " + finding.key() + ".");
            }
            LOG.warn("A property needs attention, problem={}", problem);
        }
        checkPrepare(environment);
        checkDefaults(environment);
    }

    /** Every set has a value for the property, so it is absent only if the application has chosen neither. */
    private static void checkDefaults(ConfigurableEnvironment environment) {
        if (Defaults.get(environment, SINGLE_TRANSACTION, String.class)
                .orElse("")
                .isBlank()) {
            LOG.warn(
                    "concordat.defaults is not set, so this service has the oldest behaviour instead of the recommended one. Set "
                            + Recommended.DEFAULTS
                            + "; in an existing service, read the upgrade notes first. To keep the"
                            + " present behaviour without this warning, set " + SINGLE_TRANSACTION + "=false");
        }
    }

    private static void checkPrepare(ConfigurableEnvironment environment) {
        String prepare =
                Binder.get(environment).bind("concordat.prepare", String.class).orElse(null);
        if (prepare != null
                && prepare.strip().matches("(?i)on[-_]?return")
                && Defaults.isSet(environment, SINGLE_TRANSACTION)) {
            LOG.warn(
                    "A property needs attention, problem={}",
                    "concordat.prepare=on-return is ignored, because concordat.single-transaction is true. Remove it,"
                            + " and select early prepare per method with @GlobalTransactional(prepare = Prepare.ON_RETURN).");
        }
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

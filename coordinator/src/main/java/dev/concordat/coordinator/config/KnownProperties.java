package dev.concordat.coordinator.config;

import dev.concordat.protocol.internal.settings.CredentialsCheck;
import dev.concordat.protocol.internal.settings.EditDistance;
import dev.concordat.protocol.internal.settings.SettingFinding;
import dev.concordat.protocol.internal.settings.SettingFinding.Severity;
import dev.concordat.protocol.internal.settings.SettingsCheck;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Reports keys and options that nothing reads: a misspelt one would silently leave its default in force. Also checks the credentials. */
final class KnownProperties {

    private static final Logger LOGGER = LoggerFactory.getLogger(KnownProperties.class);

    /**
     * The Spring properties that this product's documentation mentions. A key close to one of them counts as a typo.
     */
    private static final List<String> DOCUMENTED = List.of(
            "server.port",
            "server.address",
            "server.ssl.bundle",
            "server.ssl.client-auth",
            "spring.config.additional-location",
            "spring.ssl.bundle.pem.*.reload-on-update",
            "spring.ssl.bundle.pem.*.keystore.certificate",
            "spring.ssl.bundle.pem.*.keystore.private-key",
            "spring.ssl.bundle.pem.*.keystore.private-key-password",
            "spring.ssl.bundle.pem.*.truststore.certificate");

    private static final List<String> CREDENTIALS = List.of(
            "concordat.security.token",
            "concordat.security.operator-token",
            "concordat.security.participant-token",
            "concordat.discovery.token",
            "concordat.discovery.password",
            "concordat.history.password");

    /** The index of the user-chosen bundle name in the name of an SSL bundle property. */
    private static final int BUNDLE_NAME_INDEX = 4;

    private static final int BUNDLE_PARTS = 6;

    /** The maximum edit distance of a typo. */
    private static final int MAX_TYPO_DISTANCE = 2;

    /** Matches the valid options: the properties of Concordat and of the libraries that it contains. */
    private static final Pattern OPTION =
            Pattern.compile("(?i)debug|trace|(concordat|server|spring|management|logging|springdoc|info)\\..+");

    /** Rejects unknown keys. Most unknown environment variables are only logged: they may be meant for other programs. */
    void check(ConfigurableEnvironment environment) {
        SettingsCheck.run(environment, "dev.concordat.coordinator.", KnownProperties::isCritical, true)
                .forEach(KnownProperties::report);
        CredentialsCheck.run(environment, CREDENTIALS).forEach(KnownProperties::report);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream().filter(KnownProperties::isTypo).forEach(name -> report(typoFinding(name, source)));
            }
        }
        checkOptions(environment);
    }

    /** Ignoring one of these would leave the node unprotected or unregistered, or split the cluster. */
    private static boolean isCritical(String property) {
        return property.matches("concordat\\.(security|raft|participants|discovery)\\..*");
    }

    private static void checkOptions(ConfigurableEnvironment environment) {
        if (environment.getPropertySources().get(CommandLinePropertySource.COMMAND_LINE_PROPERTY_SOURCE_NAME)
                instanceof EnumerablePropertySource<?> options) {
            for (String option : options.getPropertyNames()) {
                if (!OPTION.matcher(option).matches() && !SettingsCheck.isReferenced(environment, option)) {
                    throw new InvalidConfigurationException(
                            "--" + option,
                            "a node has no such option",
                            "Write properties with their full names, such as --server.port=8700 or"
                                    + " --concordat.data-dir=DIRECTORY; a command, such as status or help, must be the"
                                    + " first argument");
                }
            }
        }
    }

    private static boolean isTypo(ConfigurationPropertyName property) {
        String name = withBundleWildcard(property);
        return !DOCUMENTED.contains(name)
                && DOCUMENTED.stream()
                        .anyMatch(documented -> EditDistance.between(documented, name) <= MAX_TYPO_DISTANCE);
    }

    /** Returns the property name with {@code *} in place of the bundle name. */
    private static String withBundleWildcard(ConfigurationPropertyName name) {
        if (name.getNumberOfElements() < BUNDLE_PARTS) {
            return name.toString();
        }
        return name.chop(BUNDLE_NAME_INDEX) + ".*." + name.subName(BUNDLE_NAME_INDEX + 1);
    }

    private static SettingFinding typoFinding(ConfigurationPropertyName name, ConfigurationPropertySource source) {
        String nearest = nearest(withBundleWildcard(name));
        if (nearest.indexOf('*') >= 0) {
            nearest = nearest.replace("*", name.getElement(BUNDLE_NAME_INDEX, ConfigurationPropertyName.Form.ORIGINAL));
        }
        return new SettingFinding(
                name.toString(),
                "there is no such property",
                "Did you mean " + nearest,
                Severity.fatalIf(!isEnvironment(source)));
    }

    private static void report(SettingFinding finding) {
        if (finding.fatal()) {
            throw new InvalidConfigurationException(finding.key(), finding.problem(), finding.remedy());
        }
        LOGGER.atWarn()
                .addKeyValue("property", finding.key())
                .addKeyValue("problem", finding.problem())
                .addKeyValue("remedy", finding.remedy())
                .log("Setting may not do what was intended");
    }

    private static boolean isEnvironment(ConfigurationPropertySource source) {
        return source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
                || (source.getUnderlyingSource() instanceof PropertySource<?> underlying
                        && underlying.getName().toLowerCase(Locale.ROOT).contains("environment"));
    }

    private static String nearest(String name) {
        return DOCUMENTED.stream()
                .min(Comparator.comparingInt(candidate -> EditDistance.between(candidate, name)))
                .orElseThrow();
    }
}

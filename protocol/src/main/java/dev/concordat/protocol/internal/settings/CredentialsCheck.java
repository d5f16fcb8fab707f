package dev.concordat.protocol.internal.settings;

import dev.concordat.protocol.internal.UnexpandedVariables;
import dev.concordat.protocol.internal.UserInput;
import dev.concordat.protocol.internal.settings.SettingFinding.Severity;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds the credentials whose variable is not set or is empty. It reads no configuration metadata, so it also works in a
 * repackaged jar. A finding never contains a value, not even the name of its variable, which could be a real password.
 */
public final class CredentialsCheck {

    private static final Pattern WITHOUT_DEFAULT = Pattern.compile("\\$\\{[^:{}]+}");

    private final Binder binder;
    private final List<ConfigurationPropertySource> sources;

    private CredentialsCheck(Environment environment) {
        this.binder = Binder.get(environment);
        this.sources = StreamSupport.stream(
                        ConfigurationPropertySources.get(environment).spliterator(), false)
                .toList();
    }

    /**
     * Checks the values that take effect.
     *
     * @param properties canonical names, in which {@code *} stands for each key of a map. One that ends with {@code
     *     secrets} is a list
     */
    public static List<SettingFinding> run(Environment environment, List<String> properties) {
        CredentialsCheck check = new CredentialsCheck(environment);
        return properties.stream()
                .flatMap(check::expand)
                .flatMap(name -> check.check(name).stream())
                .toList();
    }

    private Stream<String> expand(String property) {
        int wildcard = property.indexOf(".*.");
        if (wildcard < 0) {
            return Stream.of(property);
        }
        ConfigurationPropertyName map = ConfigurationPropertyName.of(property.substring(0, wildcard));
        return sources.stream()
                .flatMap(source -> source instanceof IterableConfigurationPropertySource names
                        ? names.stream()
                        : Stream.<ConfigurationPropertyName>empty())
                .filter(map::isAncestorOf)
                .map(name -> name.chop(map.getNumberOfElements() + 1) + property.substring(wildcard + 2))
                .distinct();
    }

    private Optional<SettingFinding> check(String property) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(property, '.');
        List<String> values = property.endsWith("secrets")
                ? binder.bind(name, Bindable.listOf(String.class)).orElseGet(List::of)
                : binder.bind(name, Bindable.of(String.class)).map(List::of).orElseGet(List::of);
        if (values.stream().anyMatch(UnexpandedVariables::occurIn)) {
            return Optional.of(new SettingFinding(
                    property,
                    "it refers to a variable that is not set, so the text of that reference would be the credential",
                    "Set the variable. If you meant the text itself, use a value that does not look like a variable",
                    Severity.FATAL));
        }
        if (values.stream().allMatch(value -> UserInput.trim(value).isEmpty()) && comesFromVariable(name)) {
            return Optional.of(new SettingFinding(
                    property,
                    "its variable is empty",
                    "Give the variable a value. If the credential is optional, remove it, or write ${VARIABLE:}",
                    Severity.FATAL));
        }
        return Optional.empty();
    }

    /** A placeholder with a default does not count, because its author has allowed for a missing value. */
    private boolean comesFromVariable(ConfigurationPropertyName name) {
        for (ConfigurationPropertySource source : sources) {
            ConfigurationProperty written = source.getConfigurationProperty(name);
            if (written != null) {
                String text = UserInput.trim(written.getValue().toString());
                return text.isEmpty()
                        ? source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
                        : WITHOUT_DEFAULT.matcher(text).matches();
            }
        }
        return false;
    }
}

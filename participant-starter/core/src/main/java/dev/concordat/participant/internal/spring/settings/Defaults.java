package dev.concordat.participant.internal.spring.settings;

import dev.concordat.protocol.internal.UserInput;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.Environment;

/**
 * Supplies the values of the properties that {@code concordat.defaults} selects. They are applied when a property is read, so
 * the order of the property sources does not matter (ADR 99). Read them with {@link #get}, never from a bound bean.
 *
 * @param defaults Selects a set of recommended settings, whose meaning never changes. The latest is 2027-3. A property that
 *     you set yourself takes precedence.
 */
@ConfigurationProperties("concordat")
public record Defaults(@Nullable String defaults) {

    private static final String NAME = "concordat.defaults";

    private static final Map<String, String> OF_2027 = Map.of(
            "concordat.single-transaction", "true",
            "concordat.participant.missing-transactional", "reject",
            "concordat.participant.padded-xa-names", "true",
            "concordat.propagation.accept-tickets", "true");

    private static final Map<String, String> ADDED_IN_2027_2 = Map.of(
            "concordat.propagation.abort-on-undone-call", "true",
            "concordat.participant.undeclared-session-settings", "reject",
            "concordat.participant.reset-settings-between-calls", "true",
            "concordat.participant.mysql-deadlock-detection", "true",
            "concordat.outbox.rocketmq", "true");

    private static final Map<String, String> OF_2027_2 = union(OF_2027, ADDED_IN_2027_2);

    private static final Map<String, String> ADDED_IN_2027_3 = Map.of(
            "concordat.heartbeat-timeout",
            "5s",
            "concordat.participant.abort-on-ignored-rollback",
            "true",
            "concordat.participant.graceful-shutdown",
            "true",
            "concordat.participant.reject-undeclared-behind-aspect",
            "true");

    /** A released set never changes. A new recommendation needs a new set. */
    static final Map<String, Map<String, String>> SETS =
            Map.of("2027", OF_2027, "2027-2", OF_2027_2, "2027-3", union(OF_2027_2, ADDED_IN_2027_3));

    /** Returns the name of the selected set, if any. Throws {@link InvalidSettingException} if it is unknown. */
    public static Optional<String> selected(Environment environment) {
        Optional<String> name = bind(Binder.get(environment), NAME, String.class)
                .map(UserInput::trim)
                .filter(text -> !text.isEmpty());
        if (name.isPresent() && !SETS.containsKey(name.get())) {
            throw new InvalidSettingException(
                    NAME + " is '" + name.get() + "', but this starter knows only "
                            + String.join(", ", new TreeSet<>(SETS.keySet())) + ".",
                    "Set " + NAME + " to a known value, or upgrade the starter.");
        }
        return name;
    }

    /** Returns the property's explicit value, or else the one that the selected set gives it. */
    public static <T> Optional<T> get(Environment environment, String property, Class<T> type) {
        return bind(Binder.get(environment), property, type).or(() -> Optional.of("2027-3")
                .map(name -> new Binder(new MapConfigurationPropertySource(SETS.getOrDefault(name, Map.of()))))
                .flatMap(set -> bind(set, property, type)));
    }

    /** Whether the flag is true, explicitly or through the selected set. */
    public static boolean isSet(Environment environment, String flag) {
        return get(environment, flag, Boolean.class).orElse(false);
    }

    private static Map<String, String> union(Map<String, String> earlier, Map<String, String> added) {
        Map<String, String> all = new HashMap<>(earlier);
        all.putAll(added);
        return Map.copyOf(all);
    }

    private static <T> Optional<T> bind(Binder binder, String property, Class<T> type) {
        return Optional.ofNullable(binder.bind(property, type).orElse(null));
    }
}

package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.Defaults;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * The session settings that identify a tenant.
 *
 * @param sessionSettings Custom settings of PostgreSQL (app.tenant) or user variables of MySQL (@tenant) that identify a tenant.
 *     Connections share a branch only if these have equal values. Required where the starter cannot see the SQL that sets them.
 * @param undeclaredSessionSettings How the start treats a DataSource that seems to need session-settings: allow, warn, or
 *     reject, which stops the start. With concordat.defaults=2027-3, it is reject. none is like allow, and without session-settings
 *     also states that no aspect on a DataSource chooses a tenant, schema or role.
 * @param rejectUndeclaredBehindAspect Whether undeclared-session-settings=reject also stops the start if the DataSource is behind
 *     an aspect or another Spring AOP proxy. Otherwise that case logs a warning. With concordat.defaults=2027-3, it is true.
 * @param resetSettingsBetweenCalls Whether a custom setting or role that one call sets in a conversation on PostgreSQL is hidden
 *     from the other calls. Otherwise it lasts until the vote. With concordat.defaults=2027-3, it is true.
 */
@ConfigurationProperties("concordat.participant")
public record SessionSettingsProperties(
        @DefaultValue Set<String> sessionSettings,
        @DefaultValue("warn") Mode undeclaredSessionSettings,
        @DefaultValue("false") boolean rejectUndeclaredBehindAspect,
        @DefaultValue("false") boolean resetSettingsBetweenCalls) {

    public static final String NAMES = "concordat.participant.session-settings";
    public static final String MODE = "concordat.participant.undeclared-session-settings";

    private static final String BEHIND_ASPECT = "concordat.participant.reject-undeclared-behind-aspect";
    private static final String RESET = "concordat.participant.reset-settings-between-calls";
    private static final Pattern NAME = Pattern.compile("@[\\w.$]+|[a-z_][\\w$]*(?:\\.[a-z_][\\w$]*)+");

    /** What happens to such a DataSource. */
    public enum Mode {
        ALLOW,
        WARN,
        REJECT,

        /** Says more than {@link #ALLOW}, under which an aspect may still choose a schema or role. */
        NONE
    }

    /** Reads the properties, of which {@link Defaults} can select all but the names. The names are in lower case. */
    public static SessionSettingsProperties read(Environment environment) {
        Set<String> names =
                Binder.get(environment).bind(NAMES, Bindable.setOf(String.class)).orElseGet(Set::of).stream()
                        .filter(name -> !name.isBlank())
                        .map(SessionSettingsProperties::normalize)
                        .collect(Collectors.toUnmodifiableSet());
        return new SessionSettingsProperties(
                names,
                Defaults.get(environment, MODE, Mode.class).orElse(Mode.WARN),
                Defaults.isSet(environment, BEHIND_ASPECT),
                Defaults.isSet(environment, RESET));
    }

    private static String normalize(String given) {
        String name = given.strip().toLowerCase(Locale.ROOT);
        if (!NAME.matcher(name).matches()) {
            throw new InvalidSettingException(
                    NAMES + " contains '" + given + "', which is not the name of a custom setting.",
                    "Use a name such as app.tenant for PostgreSQL, or @tenant for MySQL and MariaDB. The schema and the role need no declaration.");
        }
        return name;
    }
}

package dev.concordat.participant.internal.spring.properties;

import static dev.concordat.participant.internal.jdbc.datasource.SessionSettingsCheck.MODE;
import static dev.concordat.participant.internal.jdbc.datasource.SessionSettingsCheck.NAMES;

import dev.concordat.participant.internal.jdbc.datasource.SessionSettingsCheck;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;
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
 * @param undeclaredSessionSettings How the start treats a DataSource that seems to need session-settings: allow, or
 *     reject, which stops the start. none is like allow, and without session-settings
 *     also states that no aspect on a DataSource chooses a tenant, schema or role.
 */
@ConfigurationProperties("concordat.participant")
public record SessionSettingsProperties(
        @DefaultValue Set<String> sessionSettings,
        @DefaultValue("reject") Mode undeclaredSessionSettings) {

    private static final Pattern NAME = Pattern.compile("@[\\w.$]+|[a-z_][\\w$]*(?:\\.[a-z_][\\w$]*)+");

    /** What happens to such a DataSource. */
    public enum Mode {
        ALLOW,
        REJECT,

        /** Says more than {@link #ALLOW}, under which an aspect may still choose a schema or role. */
        NONE
    }

    /** Reads the properties. The names are in lower case. */
    public static SessionSettingsProperties read(Environment environment) {
        Set<String> names =
                Binder.get(environment).bind(NAMES, Bindable.setOf(String.class)).orElseGet(Set::of).stream()
                        .filter(name -> !name.isBlank())
                        .map(SessionSettingsProperties::normalize)
                        .collect(Collectors.toUnmodifiableSet());
        return new SessionSettingsProperties(
                names, Binder.get(environment).bind(MODE, Mode.class).orElseGet(() -> Mode.REJECT));
    }

    /** Returns the startup check of a DataSource and its name. */
    public BiConsumer<String, DataSource> sourceCheck() {
        return undeclaredSessionSettings == Mode.REJECT
                ? new SessionSettingsCheck(sessionSettings)::check
                : (name, source) -> {};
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

package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.connection.EnlistingDataSource;
import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a DataSource that may choose its tenant where the starter cannot see it: it has application code between the starter and
 * the pool, and its database has row-level security that reads undeclared settings.
 */
public final class SessionSettingsCheck {

    public static final String NAMES = "concordat.participant.session-settings";
    public static final String MODE = "concordat.participant.undeclared-session-settings";

    private static final Logger LOG = LoggerFactory.getLogger(SessionSettingsCheck.class);

    private final Set<String> declared;

    public SessionSettingsCheck(Set<String> declared) {
        this.declared = declared;
    }

    /** Checks a participating DataSource, after the migrations. */
    public void check(String name, DataSource dataSource) {
        boolean wrapped = DataSourceChain.hasCustomWrapper(dataSource);
        if (!wrapped && !DataSourceChain.hasAspect(dataSource)) {
            return;
        }
        DataSourceChain.leaves(name, dataSource).forEach((source, leaf) -> {
            Set<String> used = settingsOfPolicies(source, leaf);
            if (!used.isEmpty() && Collections.disjoint(used, declared)) {
                throw rejection(source, String.join(",", new TreeSet<>(used)), wrapped);
            }
        });
    }

    private static Set<String> settingsOfPolicies(String source, DataSource leaf) {
        try (Connection connection = DataSourceChain.withoutPool(leaf).getConnection()) {
            return EnlistingDataSource.enlists(connection)
                    ? Set.of()
                    : new Dialects()
                            .of(connection)
                            .driver(connection)
                            .variables()
                            .readByPolicies(connection);
        } catch (SQLException | RuntimeException e) {
            LOG.warn(
                    "Could not check whether a wrapping DataSource needs " + NAMES + ", dataSource={}, problem={}",
                    source,
                    e.toString());
            return Set.of();
        }
    }

    /** {@code wrapped} is false for an aspect. */
    private static InvalidSettingException rejection(String source, String settings, boolean wrapped) {
        String code = wrapped ? "wrapper" : "aspect";
        String finding = wrapped ? "wraps a pool that is not a bean" : "is behind an aspect";
        String remedy = "Set " + NAMES + "=" + settings
                + ", keeping the names that identify a tenant" + (wrapped ? ", or make the pool a bean." : ".")
                + " If the " + code + " sets none of them, set " + MODE + "=allow.";
        return new InvalidSettingException(
                "The DataSource '" + source + "' " + finding + ", and the row-level security of its database reads "
                        + settings + ". The starter cannot see what the " + code
                        + " sets, so a call could run as the tenant of an earlier call.",
                remedy);
    }
}

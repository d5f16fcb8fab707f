package dev.concordat.participant.internal.adapter.flyway;

import dev.concordat.participant.internal.jdbc.dialect.Dialects;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.Location;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Makes {@code classpath:db/participant-flyway} work for every product. A Flyway location cannot hold alternative
 * scripts, so this replaces it with the location of the database's dialect before the migrations run.
 */
public final class FlywayLocationPostProcessor implements BeanPostProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(FlywayLocationPostProcessor.class);

    /** Before initialization, because an application's own bean may migrate in its {@code initMethod}. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!(bean instanceof Flyway flyway)) {
            return bean;
        }
        List<String> configured = Arrays.stream(flyway.getConfiguration().getLocations())
                .map(Location::getDescriptor)
                .toList();
        if (!configured.contains(FenceTable.FLYWAY_LOCATION)) {
            return bean;
        }
        String location = location(flyway.getConfiguration().getDataSource());
        if (location.equals(FenceTable.FLYWAY_LOCATION)) {
            return bean;
        }
        return Flyway.configure(flyway.getConfiguration().getClassLoader())
                .configuration(flyway.getConfiguration())
                .locations(configured.stream()
                        .map(each -> each.equals(FenceTable.FLYWAY_LOCATION) ? location : each)
                        .distinct()
                        .toArray(String[]::new))
                .load();
    }

    private static String location(DataSource dataSource) {
        try (Connection connection = dataSource.getConnection()) {
            return new Dialects().of(connection).flywayLocation();
        } catch (SQLException e) {
            LOG.warn(
                    "Could not determine the database product for the fence's Flyway migration. On MySQL or MariaDB, configure"
                            + " classpath:db/participant-flyway-mysql, problem={}",
                    e.toString());
            return FenceTable.FLYWAY_LOCATION;
        }
    }
}

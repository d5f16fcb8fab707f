package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.embedded.RefusingDataSource;
import dev.concordat.participant.internal.spring.participation.UnsupportedPart;
import dev.concordat.participant.internal.spring.participation.UnsupportedParts;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;

/** Recognizes ShardingSphere-JDBC and Seata's proxies behind a DataSource, before it is wrapped or its database is checked. */
final class UnsupportedDataSources {

    private static final Logger LOG = LoggerFactory.getLogger(UnsupportedDataSources.class);

    private final ObjectProvider<UnsupportedParts> report;

    UnsupportedDataSources(ObjectProvider<UnsupportedParts> report) {
        this.report = report;
    }

    /** Reports what it finds. Returns a wrapper that refuses global transactions if the DataSource cannot participate. */
    Optional<DataSource> inspect(String name, DataSource dataSource) {
        Collection<DataSource> leaves = DataSourceChain.leaves(name, dataSource).values();
        if (leaves.stream().anyMatch(leaf -> UnsupportedPart.SEATA_DATA_SOURCE.matches(leaf.getClass()))) {
            report.ifAvailable(parts -> parts.add(UnsupportedPart.SEATA_DATA_SOURCE, name));
        }

        if (DataSourceChain.enlists(dataSource)
                || leaves.stream().noneMatch(UnsupportedDataSources::isShardingSphere)) {
            return Optional.empty();
        }
        report.ifAvailable(parts -> parts.add(UnsupportedPart.SHARDING_SPHERE, name));
        return Optional.of(new RefusingDataSource(dataSource, name, UnsupportedPart.SHARDING_SPHERE.problem()));
    }

    /** Only a connection reveals a pool on ShardingSphere's JDBC driver. */
    private static boolean isShardingSphere(DataSource leaf) {
        List<Class<?>> types = UnsupportedPart.SHARDING_SPHERE.presentTypes(null);
        if (types.isEmpty()) {
            return false;
        }
        if (UnsupportedPart.SHARDING_SPHERE.matches(leaf.getClass())) {
            return true;
        }

        try (Connection connection = DataSourceChain.withoutPool(leaf).getConnection()) {
            for (Class<?> type : types) {
                if (connection.isWrapperFor(type)) {
                    return true;
                }
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Could not determine whether a DataSource uses ShardingSphere", e);
        }
        return false;
    }
}

package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseMaintenance;
import dev.concordat.participant.internal.jdbc.datasource.SlotCapacity;
import dev.concordat.participant.internal.jdbc.dialect.FenceTable;
import dev.concordat.participant.internal.jdbc.fence.FencePurge;
import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.properties.FenceProperties;
import dev.concordat.participant.internal.spring.properties.PurgeProperties;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.ParticipantName;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the background maintenance of the participating databases. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({FenceProperties.class, PurgeProperties.class})
class DatabaseMaintenanceConfiguration {

    private static final Duration INQUIRY_BUDGET = Duration.ofSeconds(5);

    @Bean
    DatabaseMaintenance concordatDatabaseMaintenance(
            DataSourceRegistry dataSources,
            Identity identity,
            Clusters clusters,
            ConcordatProperties properties,
            FenceProperties fence,
            PurgeProperties purge) {
        List<ParticipantName> participants = purge.participants(identity.participant());
        Duration retention = fence.retention().orElse(null);
        return new DatabaseMaintenance(
                dataSources,
                new SlotCapacity(properties.participant().slotReserve()),
                clusters,
                retention == null
                        ? null
                        : (database, cluster) -> participants.stream()
                                .<Purge<?>>map(participant -> new Purge<>(
                                        FenceTable.NAME,
                                        database.source(),
                                        new FencePurge(
                                                database.phaseTwo(),
                                                new Gid.Owner(cluster.id(), identity.participant()),
                                                participant,
                                                retention,
                                                inquiries -> cluster.client().outcomes(inquiries, INQUIRY_BUDGET)),
                                        retention,
                                        System::nanoTime))
                                .toList());
    }
}

package dev.concordat.participant.internal.feature.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.purge.MeteredDatabase;
import dev.concordat.participant.internal.jdbc.purge.Purge;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.ParticipantName;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

@Tag("slow")
class TccPurgeIT {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));

    /** All ids are decades old, as if a service's clock were wrong. */
    @ParameterizedTest
    @EnumSource
    void deletesOldClosedRecordsWithoutAFenceRowInCheapBatches(MeteredDatabase.Product product) throws SQLException {
        try (MeteredDatabase metered = new MeteredDatabase(product)) {
            insert(metered, "shop", "confirmed", 9, 0, 20_000);
            metered.insertFenceRows("shop", 9, 0, 20_000);
            insert(metered, "bank", "confirmed", 8, 20_000, 2_500);
            metered.insertFenceRows("bank", 8, 20_000, 1);
            insert(metered, "bank", "tried", 8, 30_000, 10);
            insert(metered, "bank", "cancelled", 6, 40_000, 100);
            TccDatabase database = new TccDatabase(
                    new DataSourceTransactionManager(metered.dataSource),
                    metered.dataSource,
                    new TccSchema(OWNER, false, () -> {}));
            database.requireTable();
            Purge<?> purge = new Purge<>(
                    "concordat_tcc",
                    "dataSource",
                    new TccPurge(database, OWNER.participant()),
                    Duration.ofDays(7),
                    System::nanoTime);

            metered.runPass(purge);

            assertThat(metered.count("concordat_tcc", "bank")).isEqualTo(111);
            assertThat(metered.count("concordat_tcc", "shop")).isEqualTo(20_000);
        }
    }

    private static void insert(
            MeteredDatabase metered, String participant, String state, int days, int first, int count) {
        metered.insert(
                "concordat_tcc (transaction_id, branch, participant, coordinator, name, state, timeout_ms, created_at)",
                MeteredDatabase.ID + ", '1', '" + participant + "', 'concordat', 'debit', '" + state + "', 0, "
                        + metered.daysAgo(days),
                first,
                count);
    }
}

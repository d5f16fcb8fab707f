package dev.concordat.participant.internal.feature.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.dialect.DialectPart;
import dev.concordat.participant.internal.jdbc.purge.MeteredDatabase;
import dev.concordat.protocol.ParticipantName;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class KeyPurgeIT {

    private static final String TABLE = "concordat_idempotency";

    @ParameterizedTest
    @EnumSource
    void batchesStayCheapBehindForeignKeysAndPendingResults(MeteredDatabase.Product product) throws SQLException {
        try (MeteredDatabase metered = new MeteredDatabase(product)) {
            insert(metered, "shop", "1", 10, 0, 20_000);
            insert(metered, "bank", "pending:1", 9, 20_000, 20_000);
            insert(metered, "bank", "1", 8, 40_000, 2_500);
            insert(metered, "bank", "1", 6, 50_000, 100);
            KeyTable keys = new KeyTable(
                    new KeyTransactions(metered.dataSource, Connection.TRANSACTION_READ_COMMITTED),
                    new DialectPart<>(metered.dataSource, (dialect, source) -> dialect.tables()).get(),
                    TABLE,
                    "bank");

            metered.runPass(keys.purge(new ParticipantName("bank"), "dataSource", Duration.ofDays(7)));

            assertThat(metered.count(TABLE, "bank")).isEqualTo(20_100);
            assertThat(metered.count(TABLE, "shop")).isEqualTo(20_000);
        }
    }

    private static void insert(
            MeteredDatabase metered, String participant, String result, int days, int first, int count) {
        metered.insert(
                TABLE,
                "concat(n), '" + participant + "', 'pay', 'key', 'hash', 'id', 0, '" + result + "', "
                        + metered.daysAgo(days),
                first,
                count);
    }
}

package dev.concordat.verification.idempotency;

import dev.concordat.verification.outbox.Shop;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import org.junit.jupiter.api.Tag;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@Tag("slow")
class MariaDbIdempotencyIT extends IdempotencyCases {

    private static final Database DATABASE = MySqlServer.shared().createDatabase();

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
        if (MySqlServer.shared().isMariaDb()) {
            // The default since MariaDB 11.6.2.
            registry.add("spring.datasource.hikari.connection-init-sql", () -> "set innodb_snapshot_isolation = on");
        } else {
            registry.add("spring.datasource.hikari.data-source-properties.characterEncoding", () -> "ISO-8859-1");
        }
    }
}

package dev.concordat.verification.idempotency;

import dev.concordat.verification.outbox.Shop;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@Tag("postgresql")
@Tag("slow")
class PostgresIdempotencyIT extends IdempotencyCases {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
    }
}

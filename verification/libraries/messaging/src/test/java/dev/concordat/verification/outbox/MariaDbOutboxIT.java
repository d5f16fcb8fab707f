package dev.concordat.verification.outbox;

import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.MySqlServer;
import org.junit.jupiter.api.Tag;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@Tag("campaign")
class MariaDbOutboxIT extends OutboxCases {

    private static final Database DATABASE = MySqlServer.shared().createDatabase();

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
    }
}

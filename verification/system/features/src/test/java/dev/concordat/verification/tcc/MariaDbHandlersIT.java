package dev.concordat.verification.tcc;

import dev.concordat.verification.support.MySqlServer;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Runs the handler cases on MariaDB. */
@Tag("campaign")
class MariaDbHandlersIT extends HandlerCases {

    MariaDbHandlersIT() {
        super(MySqlServer.shared().createDatabase(), "mariadb-handlers", Map.of());
    }
}

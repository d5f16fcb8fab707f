package dev.concordat.verification.tcc;

import dev.concordat.verification.support.MySqlServer;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** Runs the TCC cases on MariaDB, or on the MySQL server that the test support is configured with. */
@Tag("slow")
class MariaDbTccIT extends TccCases {

    MariaDbTccIT() {
        super(MySqlServer.shared().createDatabase(), "mariadb-seats", Map.of());
    }
}

package dev.concordat.participant.onephase;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests one-phase commit in MariaDB or MySQL. */
@Tag("long")
@Tag("mysql")
class XaOnePhaseIT extends OnePhaseContract {

    XaOnePhaseIT() throws IOException {
        super(MySqlDriver.MARIADB.of(MySqlServer.shared().createDatabase()), " one phase");
    }

    /** XA START; MySQL also takes one each for the fence row and XA END. */
    @Test
    void addsOnlyTheRoundTripsOfXa() {
        assertThat(extraRoundTrips()).isLessThanOrEqualTo(MySqlServer.shared().isMariaDb() ? 1 : 3);
    }
}

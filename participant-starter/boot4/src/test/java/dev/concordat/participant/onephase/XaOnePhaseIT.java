package dev.concordat.participant.onephase;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.MySqlDriver;
import dev.concordat.verification.support.MySqlServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests one-phase commit in MariaDB or MySQL. */
@Tag("slow")
@Tag("mysql")
class XaOnePhaseIT extends OnePhaseContract {

    XaOnePhaseIT() throws IOException {
        super(MySqlDriver.MARIADB.of(MySqlServer.shared().createDatabase()), " one phase");
    }

    /** XA START; MySQL also takes one each for the fence row and XA END, and two for the check of table engines. */
    @ParameterizedTest
    @EnumSource(names = {"JDBC", "EARLY_JDBC"})
    void addsOnlyTheRoundTripsOfXa(Style style) {
        // A conversation also reads its session's profile. On MySQL, it inserts and deletes the row that names its
        // holder.
        int onMariaDb = style == Style.JDBC ? 2 : 1;
        int onMySql = style == Style.JDBC ? 8 : 5;
        assertThat(extraRoundTrips(style))
                .isLessThanOrEqualTo(MySqlServer.shared().isMariaDb() ? onMariaDb : onMySql);
    }
}

package dev.concordat.verification.pools;

import static dev.concordat.participant.GlobalTransactionOptions.DEFAULTS;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.PGConnection;
import org.springframework.jdbc.core.ConnectionCallback;

/** Tests branches whose only work is a {@code COPY} on the driver's connection, which the pool does not see. */
@Tag("slow")
class CopyIT {

    private static final GlobalTransactionOptions EARLY = DEFAULTS.withPrepare(Prepare.ON_RETURN);

    @ParameterizedTest
    @EnumSource
    void copiedRowsFollowTheOutcome(Pool pool) throws SQLException {
        try (ShopOnPool shop = new ShopOnPool(new PoolSetup(Server.POSTGRESQL, pool, true, JdbcProxy.NONE))) {
            assertThatThrownBy(() -> shop.bean(GlobalTransactionTemplate.class).execute(EARLY, transaction -> {
                        shop.local(() -> {
                            copy(shop, "failed");
                            throw new IllegalStateException("the import has failed");
                        });
                        return true;
                    }))
                    .hasMessage("the import has failed");
            shop.abort(EARLY, () -> shop.local(() -> copy(shop, "aborted")));
            shop.commit(EARLY, () -> shop.local(() -> copy(shop, "committed")));

            shop.assertStored("committed", 1);
            shop.assertStored("failed", 0);
            shop.assertStored("aborted", 0);
            shop.inspector.assertUnchanged("a COPY");
        }
    }

    private static void copy(ShopOnPool shop, String note) {
        shop.jdbc.execute((ConnectionCallback<Long>) connection -> {
            try {
                return connection
                        .unwrap(PGConnection.class)
                        .getCopyAPI()
                        .copyIn("copy note from stdin", new StringReader(note));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}

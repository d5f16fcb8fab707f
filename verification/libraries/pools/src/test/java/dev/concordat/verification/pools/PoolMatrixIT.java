package dev.concordat.verification.pools;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every {@link Scenario} on each setup, and checks all connections of the pool after each. */
@Tag("campaign")
class PoolMatrixIT {

    /** Each pool once. Together they have both databases in both commit modes, and each proxy on both databases. */
    static List<PoolSetup> everyPool() {
        return IntStream.range(0, 6)
                .mapToObj(pool -> setup(pool, pool, pool / 2, pool + 2))
                .toList();
    }

    static List<PoolSetup> remainingSetups() {
        List<PoolSetup> all = new ArrayList<>(IntStream.range(0, 72)
                .mapToObj(i -> setup(i / 12, i % 2, i / 2, i / 4))
                .toList());
        all.removeAll(everyPool());
        return all;
    }

    private static PoolSetup setup(int pool, int server, int mode, int proxy) {
        return new PoolSetup(
                pick(Server.values(), server),
                pick(Pool.values(), pool),
                mode % 2 == 0,
                pick(JdbcProxy.values(), proxy));
    }

    private static <T> T pick(T[] values, int index) {
        return values[index % values.length];
    }

    @ParameterizedTest
    @MethodSource
    void everyPool(PoolSetup setup) throws SQLException {
        runAllScenarios(setup);
    }

    @ParameterizedTest
    @MethodSource
    void remainingSetups(PoolSetup setup) throws SQLException {
        runAllScenarios(setup);
    }

    private static void runAllScenarios(PoolSetup setup) throws SQLException {
        try (ShopOnPool shop =
                new ShopOnPool(setup, "concordat.participant.snapshots=true", "concordat.one-phase-commit=true")) {
            shop.inspector.assertUnchanged("the start of " + setup);
            for (Scenario scenario : Scenario.values()) {
                String description = scenario + " on " + setup;
                try {
                    scenario.run(shop);
                } catch (RuntimeException | AssertionError e) {
                    throw new AssertionError(description + " failed: " + e, e);
                }
                shop.inspector.assertUnchanged(description);
            }
        }
    }
}

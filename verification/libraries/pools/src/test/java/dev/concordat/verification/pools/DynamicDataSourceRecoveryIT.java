package dev.concordat.verification.pools;

import static dev.concordat.verification.pools.RoutedDatabases.count;
import static dev.concordat.verification.pools.RoutedDatabases.prepared;
import static dev.concordat.verification.pools.ShopOnPool.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests that a restart finishes the branches in every source of dynamic-datasource, without a request. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("campaign")
class DynamicDataSourceRecoveryIT {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartCommitsInEverySource(boolean earlyPrepare, @TempDir Path directory, CapturedOutput output)
            throws Exception {
        Map<String, Database> sources = RoutedDatabases.onTwoServers();
        String[] settings = {
            "shop.early-prepare=" + earlyPrepare,
            "concordat.await-completion=0",
            "spring.datasource.dynamic.lazy=true",
            "spring.datasource.dynamic.seata=true",
            "shop.keys=" + String.join(",", sources.keySet())
        };

        try (InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat")) {
            coordinator.faults().holdPhaseTwo(true);
            runUntilItDies(RoutedShop.arguments(coordinator.url(), sources, settings), directory.resolve("log"));
            assertThat(sources.values())
                    .allMatch(database -> !prepared(database).isEmpty());
            coordinator.faults().holdPhaseTwo(false);

            // The application adds this source only after it has started.
            Database late = Objects.requireNonNull(sources.remove("druidstock"));
            List<String> restart = new ArrayList<>(RoutedShop.arguments(coordinator.url(), sources, settings));
            // A script that needs the locks of a prepared branch, and gives up instead of blocking the test.
            Path script = Files.writeString(
                    directory.resolve("schema.sql"), "set lock_timeout = '20s'; alter table note add migrated int;");
            restart.add("--spring.datasource.dynamic.datasource.master.init.schema=" + script.toUri());
            restart.add("--spring.datasource.dynamic.datasource.master.init.continue-on-error=false");

            try (ConfigurableApplicationContext context = RoutedShop.start(restart)) {
                assertThat(RoutedDatabases.jdbc(Objects.requireNonNull(sources.get("master")))
                                .queryForList("select migrated from note"))
                        .hasSize(1);
                eventually(() -> assertThat(sources.values()).allMatch(database -> count(database, "killed") == 1));

                context.getBean(RoutedShop.Sources.class).add("druidstock", late);
                eventually(() -> assertThat(count(late, "killed")).isOne());
                eventually(() -> assertThat(coordinator.transactions().views())
                        .anyMatch(view -> view.status().equals("committed")));
            }
        }
        assertThat(output.getAll()).doesNotContainIgnoringCase("hazard");
    }

    private static void runUntilItDies(List<String> arguments, Path log) throws IOException, InterruptedException {
        List<String> command = ColdStart.java("-cp", System.getProperty("java.class.path"), RoutedShop.class.getName());
        command.addAll(arguments);
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();

        try {
            boolean died = process.waitFor(90, TimeUnit.SECONDS) && process.exitValue() == 0;
            assertThat(died).as(Files.readString(log)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }
}

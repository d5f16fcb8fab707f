package dev.concordat.verification.chaos.crash;

import static dev.concordat.protocol.PrepareMode.ON_REQUEST;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.chaos.host.FaultControl;
import dev.concordat.verification.chaos.oracle.ObservedResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * Fault-matrix scenarios in which a disk is full, fails or loses power. They require separate disks. Each throws a
 * {@link Violation} if a guarantee is broken.
 */
final class DiskScenarios {

    private final CrashFixture crashFixture;
    private final ScenarioSteps scenarioSteps;

    DiskScenarios(CrashFixture crashFixture) {
        this.crashFixture = crashFixture;
        this.scenarioSteps = new ScenarioSteps(crashFixture);
    }

    /** D2: the database cannot flush its WAL and panics. Previously prepared work must still commit. */
    void databaseDiskFailure() {
        RetryingInitiator.Outcome ended = scenarioSteps.commitWithFault(
                scenarioSteps.worked(ON_REQUEST),
                () -> crashFixture.disks().faultsOfDatabase().failFlush(FaultControl.EIO));
        Violation.unless(ended.committed(), "D2: prepared work was aborted");
        await().atMost(ScenarioSteps.LIMIT)
                .until(() ->
                        !scenarioSteps.carried().committed() && logOfDatabase().contains("PANIC"));
        crashFixture.stack().postgres().crash();
        crashFixture.disks().heal();
        crashFixture.heal();
        Violation.unlessEmpty(crashFixture.verifier().verify(ended));
    }

    /** D3: the database's disk is full. Prepared work must finish, at the latest when space is freed. */
    void databaseDiskFull() {
        RetryingInitiator.Outcome ended =
                scenarioSteps.commitWithFault(scenarioSteps.worked(ON_REQUEST), this::fillDatabaseDisk);
        Violation.unless(ended.committed(), "D3: prepared work was aborted");
        for (int i = 0; i < 20; i++) {
            scenarioSteps.carried();
        }
        crashFixture.heal();
        Violation.unlessEmpty(crashFixture.verifier().verify(ended));
    }

    private void fillDatabaseDisk() {
        crashFixture.disks().ofDatabase().fill();
        SQLException refused = growUntilRefused();
        if (!logOfDatabase().contains("No space left on device")) {
            throw new IllegalStateException("the disk of the database is not full", refused);
        }
    }

    /** Writes until the server reports a full disk, which may make it exit. */
    private SQLException growUntilRefused() {
        try (Connection connection = crashFixture.stack().bankDatabase(1).connect();
                Statement statement = connection.createStatement()) {
            statement.execute("create table too_large as select repeat('x', 1000) from generate_series(1, 100000)");
            throw new IllegalStateException("there was room for everything");
        } catch (SQLException refused) {
            return refused;
        }
    }

    private String logOfDatabase() {
        try {
            return Files.readString(crashFixture.stack().postgres().log());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** B2, S5: all coordinators lose power right after they have responded. Requires separate disks. */
    void powerLossAfterResponses(int transactions) {
        List<RetryingInitiator.Outcome> acknowledged = new ArrayList<>();
        for (int i = 0; i < transactions; i++) {
            acknowledged.add(scenarioSteps.carried());
        }
        crashFixture.disks().cutPower(crashFixture.stack().coordinators());
        crashFixture.heal();
        List<String> violations = new ArrayList<>();
        for (RetryingInitiator.Outcome ended : acknowledged) {
            String transaction = String.valueOf(ended.transaction());
            ObservedResult repeated = crashFixture.verifier().reportedOutcome(scenarioSteps.node(0), transaction);
            if (repeated != (ended.committed() ? ObservedResult.COMMITTED : ObservedResult.ABORTED)) {
                violations.add("S5: acknowledged, and then " + repeated + ": " + transaction);
            }
        }
        Violation.unlessEmpty(violations);
        Violation.unlessEmpty(crashFixture.verifier().verifyLedgers());
    }
}

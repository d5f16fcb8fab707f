package dev.concordat.participant.internal.jdbc.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.detection.CallSites;
import dev.concordat.participant.internal.jdbc.connection.OutsideWrites.Mode;
import dev.concordat.participant.internal.jdbc.postgresql.PostgresTestSupport;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests when writes outside a global transaction are logged, and when they are rejected. */
@ExtendWith(OutputCaptureExtension.class)
class OutsideWritesTest {

    private final SQLException readOnly = new SQLException("cannot execute INSERT", "25006");

    private static OutsideWrites ready(Mode mode) {
        OutsideWrites writes = new OutsideWrites(
                mode, new CallSites(List.of("dev.concordat.participant")), () -> 0, ContextlessWork.rejecting());
        writes.onApplicationReady();
        return writes;
    }

    private static long warnings(CapturedOutput output) {
        return output.getAll()
                .lines()
                .filter(line -> line.contains("A write outside of any global transaction is committed"))
                .count();
    }

    @Test
    void writingCallSiteIsLoggedOnce(CapturedOutput output) {
        OutsideWrites writes = ready(Mode.WARN);

        for (int i = 0; i < 3; i++) {
            writes.onWrite(() -> false);
        }
        writes.onWrite(() -> false);

        assertThat(warnings(output)).isEqualTo(2);
        assertThat(output).contains("OutsideWritesTest.writingCallSiteIsLoggedOnce(OutsideWritesTest.java:");
    }

    @Test
    void warningPointsToTheCallersClientBeforeTheSetting(CapturedOutput output) {
        ready(Mode.WARN).onWrite(() -> false);

        assertThat(output)
                .containsSubsequence("check the caller's client", "RestClient.create()", "writes-outside=allow");
    }

    @Test
    void logsNothingDuringStartupOrWhenWritesAreAllowed(CapturedOutput output) {
        new OutsideWrites(Mode.WARN, new CallSites(List.of()), () -> 0, ContextlessWork.rejecting())
                .onWrite(() -> false);
        ready(Mode.ALLOW).onWrite(() -> false);

        assertThat(warnings(output)).isZero();
    }

    @Test
    void onlyRefuseModeMakesTheServerRejectWritesWithARemedy() {
        assertThat(ready(Mode.WARN).areRefused()).isFalse();
        assertThat((Throwable) ready(Mode.WARN).translateFailure(readOnly)).isSameAs(readOnly);
        OutsideWrites refusing = ready(Mode.REFUSE);

        assertThat(refusing.areRefused()).isTrue();
        assertThat((Throwable) refusing.translateFailure(readOnly))
                .hasMessageContaining("concordat.participant.writes-outside")
                .hasMessageContaining("@GlobalTransactional")
                .hasCause(readOnly);
    }

    /** The server is queried in the first, second, fourth and eighth local transaction. */
    @Test
    void callSiteThatKeepsReadingIsCheckedLessAndLessOften(CapturedOutput output) throws SQLException {
        ScriptedDatabase server = new ScriptedDatabase("app").returnValue("pg_current_xact_id_if_assigned", null);
        OutsideWrites writes = ready(Mode.WARN);

        for (int i = 0; i < 15; i++) {
            writes.beforeCommit(
                    server.getConnection(), PostgresTestSupport.driver(server.getConnection()), () -> false);
        }

        assertThat(server.sent()).hasSize(4);
        assertThat(warnings(output)).isZero();
    }

    @Test
    void callSiteFoundToWriteIsLoggedAndNotCheckedAgain(CapturedOutput output) throws SQLException {
        ScriptedDatabase server = new ScriptedDatabase("app").returnValue("pg_current_xact_id_if_assigned", "77");
        OutsideWrites writes = ready(Mode.WARN);

        for (int i = 0; i < 2; i++) {
            writes.beforeCommit(
                    server.getConnection(), PostgresTestSupport.driver(server.getConnection()), () -> false);
        }

        assertThat(server.sent()).hasSize(1);
        assertThat(warnings(output)).isOne();
    }

    @Test
    void sendsNoQueryDuringStartupOrWhenNothingIsLogged() throws SQLException {
        ScriptedDatabase server = new ScriptedDatabase("app");

        new OutsideWrites(Mode.WARN, new CallSites(List.of()), () -> 0, ContextlessWork.rejecting())
                .beforeCommit(server.getConnection(), PostgresTestSupport.driver(server.getConnection()), () -> false);
        ready(Mode.REFUSE)
                .beforeCommit(server.getConnection(), PostgresTestSupport.driver(server.getConnection()), () -> false);

        assertThat(server.sent()).isEmpty();
    }

    @Test
    void onlyTheFirstOrdinaryCallSitesAreWarnings(CapturedOutput output) {
        OutsideWrites writes = ready(Mode.WARN);

        writes.onWrite(() -> false);
        writes.onWrite(() -> false);
        writes.onWrite(() -> false);
        writes.onWrite(() -> false);
        writes.onWrite(() -> true);

        assertThat(output.getAll().lines().filter(line -> line.contains("WARN") && line.contains("A write outside")))
                .hasSize(4)
                .last()
                .asString()
                .contains("Only concordat.threads.contextless-work=warn allows it");
    }

    @Test
    void taskIsReportedAtACallSiteThatARequestHasUsed(CapturedOutput output) throws SQLException {
        ScriptedDatabase server = new ScriptedDatabase("app").returnValue("pg_current_xact_id_if_assigned", "77");
        OutsideWrites writes = ready(Mode.WARN);

        for (boolean inTask : List.of(false, true)) {
            writes.beforeCommit(
                    server.getConnection(), PostgresTestSupport.driver(server.getConnection()), () -> inTask);
        }

        assertThat(output).contains("Only concordat.threads.contextless-work=warn allows it");
    }

    @Test
    void writeWithoutApplicationCodeIsNamedAfterItsLocalTransaction(CapturedOutput output) throws Exception {
        OutsideWrites writes = ready(Mode.WARN);

        writeWithoutApplicationCode(writes, "Orders.rename");
        writeWithoutApplicationCode(writes, "Orders.rename");

        assertThat(warnings(output)).isOne();
        assertThat(output).contains("at=Orders.rename");
    }

    @Test
    void frameworksOwnWritesLeaveTheWarningsToTheApplication(CapturedOutput output) throws Exception {
        OutsideWrites writes = ready(Mode.WARN);
        for (String method : List.of("markProcessing", "markCompleted", "markFailed")) {
            writeWithoutApplicationCode(
                    writes, "org.springframework.modulith.events.core.DefaultEventPublicationRegistry." + method);
        }

        writeWithoutApplicationCode(writes, "Orders.rename");
        writes.onWrite(() -> false);
        writes.onWrite(() -> false);

        assertThat(output.getAll().lines().filter(line -> line.contains("check the caller's client")))
                .hasSize(4)
                .filteredOn(line -> line.contains("modulith"))
                .hasSize(1);
    }

    private static void writeWithoutApplicationCode(OutsideWrites writes, String transaction) throws Exception {
        BooleanSupplier contextlessTask = () -> false;
        // A method reference leaves no frame of this class on the stack.
        Consumer<BooleanSupplier> flush = writes::onWrite;
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            thread.execute(() -> TransactionSynchronizationManager.setCurrentTransactionName(transaction));
            CompletableFuture.completedFuture(contextlessTask)
                    .thenAcceptAsync(flush, thread)
                    .get();
        } finally {
            thread.shutdown();
        }
    }
}

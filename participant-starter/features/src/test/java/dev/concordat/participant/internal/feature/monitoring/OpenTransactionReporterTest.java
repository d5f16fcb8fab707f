package dev.concordat.participant.internal.feature.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.ParticipantDirectory;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.branch.TransactionOrigin;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.OpenReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenTransactionReporterTest {

    private static final ParticipantName ORDERS = new ParticipantName("orders");

    private final AtomicLong nanos = new AtomicLong();
    private final List<OpenReport> sent = new ArrayList<>();
    private final BranchScope scope = TestDefaults.scope(
            TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
            BranchRegistry.ofInitiator(ORDERS, false),
            Duration.ofSeconds(30),
            nanos::get);
    private final List<BranchScope> open = new ArrayList<>(List.of(scope, scope));
    private final OpenTransactionReporter reporter;

    OpenTransactionReporterTest() {
        ParticipantDirectory directory = mock();
        doAnswer(call -> sent.add(call.getArgument(0))).when(directory).report(any());
        CoordinatorClient client = mock();
        when(client.participants()).thenReturn(directory);
        reporter = new OpenTransactionReporter(
                new Identity(new Gid.Owner("concordat", ORDERS), "i", "i-1", null),
                TestDefaults.clusters(client),
                open::stream);
    }

    @Test
    void quickTransactionCausesNoRequest() {
        nanos.set(OpenTransactionReporter.MIN_AGE.toNanos() - 1);
        reporter.run();
        open.clear();
        reporter.run();

        assertThat(sent).isEmpty();
    }

    @Test
    void slowTransactionIsReportedWithAllKnownHoldersAndWithdrawnOnce() {
        scope.setBegunBy(new TransactionOrigin("gateway", "Checkout.pay"));
        scope.holders().inheritList(new HolderList(List.of("stock/i-7"), true));
        scope.holders().recordReserved("i-1");
        nanos.set(OpenTransactionReporter.MIN_AGE.toNanos());

        reporter.run();
        open.clear();
        reporter.run();
        reporter.run();

        assertThat(sent)
                .extracting(OpenReport::transactions)
                .containsExactly(
                        List.of(new OpenReport.OpenTransaction(
                                scope.transaction().value(),
                                "gateway",
                                "Checkout.pay",
                                List.of("stock/i-7", "orders/i-1"))),
                        List.of());
    }

    @ParameterizedTest
    @CsvSource({"2, true", "3, false"})
    void reportedTransactionCannotCommitInOnePhase(int seconds, boolean onePhase) {
        BranchId branch = scope.branches().local().open();
        nanos.set(Duration.ofSeconds(seconds).toNanos());

        reporter.run();

        assertThat(scope.branches().trySealForOnePhase(branch)).isEqualTo(onePhase);
    }
}

package dev.concordat.sample.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.sample.ProblemException;
import dev.concordat.sample.database.SamplePostgres;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** Tests transfers with a fee and an event, against the test kit's coordinator and with the banks mocked. */
@SpringBootTest
@ConcordatTest
@ActiveProfiles({"fees", "events"})
@DirtiesContext
@Tag("slow")
class FeesAndEventsTest {

    private static final String DATABASE_URL = SamplePostgres.shared().createDatabase("fees_and_events");
    private static final TransferRequest REQUEST = new TransferRequest("bank-a/1", "bank-b/1", "1.00");

    @MockitoBean
    private BankGateway bankGateway;

    @Autowired
    private TransferController controller;

    @Autowired
    private EffectAuditor auditor;

    @Autowired
    private TransferRepository transfers;

    @Autowired
    private PaymentProvider provider;

    @Autowired
    private ConcordatTester concordat;

    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
        registry.add("spring.datasource.url", () -> DATABASE_URL);
        String directory = "target/transfer-data/" + UUID.randomUUID();
        registry.add("transfer.data-dir", () -> directory);
    }

    @Test
    void committedTransferHasOneFeeAndOneEvent() {
        long before = transfers.count();

        assertThat(transfer()).isEqualTo(201);

        awaitEffectsOf(before + 1);
    }

    @Test
    void abortedTransferHasNeitherFeeNorEvent() {
        long before = transfers.count();
        concordat.abortNextCommit();

        assertThat(transfer()).isEqualTo(409);

        // The next event would arrive after that of the aborted transfer.
        assertThat(transfer()).isEqualTo(201);
        awaitEffectsOf(before + 1);
    }

    @Test
    void feeIsReleasedWhenABankRejectsTheTransfer() {
        doAnswer(call -> {
                    assertThat(provider.countReserved()).isOne();
                    throw new ProblemException(Problems.insufficientFunds(call.getArgument(0)));
                })
                .when(bankGateway)
                .postEntry(any(), any());
        int captured = provider.captured().size();

        assertThat(transfer()).isEqualTo(409);

        await().until(provider::countReserved, reserved -> reserved == 0);
        assertThat(provider.captured()).hasSize(captured);
    }

    @Test
    void timedOutTransferIsReportedAsAborted() {
        doAnswer(call -> {
                    throw new BranchRefusedException(
                            GlobalTransactionContext.current().orElseThrow().id(), "it has timed out", null);
                })
                .when(bankGateway)
                .postEntry(any(), any());

        assertThat(transfer()).isEqualTo(409);

        await().until(provider::countReserved, reserved -> reserved == 0);
    }

    private int transfer() {
        return controller.transfer(REQUEST, null).getStatusCode().value();
    }

    private void awaitEffectsOf(long count) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(transfers.count()).isEqualTo(count);
            assertThat(auditor.fees()).hasValue(new EffectAuditor.FeeAudit(count, 0, 0, 0));
            assertThat(auditor.events()).hasValue(new EffectAuditor.EventAudit(count, 0, 0));
        });
    }
}

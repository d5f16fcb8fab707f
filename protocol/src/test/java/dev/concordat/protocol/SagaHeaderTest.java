package dev.concordat.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SagaHeaderTest {

    private static final TransactionHeader PLAIN = new TransactionHeader(
            TransactionId.parse("01M7Z7XPR86ETKJ6S7PJAK3ES7"), Duration.ofDays(30), new BranchId("1"));

    @Test
    void omitsTheTimeoutThatReleasedParsersRequire() {
        assertThat(PLAIN.withSaga(true).format())
                .isEqualTo("\"01M7Z7XPR86ETKJ6S7PJAK3ES7\";saga-timeout=2592000000;branch=\"1\";steps=enlist");
    }

    @Test
    void staysASagaWhenChangedAndForwarded() {
        TransactionHeader header = PLAIN.withSaga(true)
                .withLocked(true)
                .withCluster("b")
                .withCompactBranches()
                .withRedirectsReported()
                .withPrepare(PrepareMode.ON_REQUEST)
                .passedOn("i1", Duration.ofDays(1));

        assertThat(TransactionHeader.parse(header.format())).isEqualTo(header).matches(TransactionHeader::saga);
        assertThat(TransactionHeader.parse(PLAIN.format()).saga()).isFalse();
    }
}

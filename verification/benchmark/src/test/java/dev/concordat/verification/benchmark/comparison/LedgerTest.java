package dev.concordat.verification.benchmark.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.app.Result;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerTest {

    private static final Load ORDERS = new Load.Orders(1, 1);

    @Test
    void requiresExactlyTheCommittedWorkIfNothingFailed() {
        Ledger ledger = Ledger.EMPTY
                .plus(ORDERS, result(2, 1, 0))
                .plus(new Load.Transfer(1, Load.Flow.REMOTE, 5, Duration.ZERO), result(1, 0, 0));

        assertThat(ledger.matches(2, 2, 5)).isTrue();
        assertThat(ledger.matches(3, 2, 5)).isFalse();
        assertThat(ledger.matches(2, 1, 5)).isFalse();
        assertThat(ledger.matches(2, 2, 4)).isFalse();
    }

    @Test
    void acceptsEitherOutcomeOfAFailedTransaction() {
        Ledger ledger = Ledger.EMPTY.plus(ORDERS, result(2, 0, 1));

        assertThat(ledger.matches(2, 3, 0)).isTrue();
        assertThat(ledger.matches(3, 2, 0)).isTrue();
        assertThat(ledger.matches(4, 2, 0)).isFalse();
    }

    static Result result(int committed, int rolledBack, int failed) {
        Result.Outcomes outcomes = new Result.Outcomes(Collections.nCopies(committed, 1.0), rolledBack, failed);
        return new Result(1, outcomes, outcomes, List.of());
    }
}

package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class GlobalTransactionOptionsTest {

    private static final TransactionId SAGA = TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]);

    private static GlobalTransactionOptions rules(
            List<Class<? extends Throwable>> abort, List<Class<? extends Throwable>> keep) {
        return GlobalTransactionOptions.DEFAULTS.withRollbackRules(abort, keep);
    }

    @Test
    void withoutRulesUncheckedExceptionsAndErrorsAbort() {
        assertThat(GlobalTransactionOptions.DEFAULTS.abortsOn(new IllegalStateException()))
                .isTrue();
        assertThat(GlobalTransactionOptions.DEFAULTS.abortsOn(new AssertionError()))
                .isTrue();
        assertThat(GlobalTransactionOptions.DEFAULTS.abortsOn(new IOException()))
                .isFalse();
    }

    @Test
    void theClosestRuleWins() {
        GlobalTransactionOptions options = rules(List.of(Exception.class), List.of(RuntimeException.class));

        assertThat(options.abortsOn(new IOException())).isTrue();
        assertThat(options.abortsOn(new UncheckedIOException(new IOException())))
                .isFalse();
        assertThat(options.abortsOn(new AssertionError())).isTrue();
    }

    @Test
    void eachCopyKeepsTheOtherOptions() {
        GlobalTransactionOptions options = rules(List.of(IOException.class), List.of(Error.class))
                .withIdempotencyKey("key", 1, null)
                .withAwaitCompletion(Duration.ZERO)
                .withSnapshot("a")
                .withResume(SAGA)
                .withOnFailure(TurnFailure.SUSPEND)
                .withTolerateLostCalls(true)
                .withSharedIdempotencyKey(true)
                .withTolerateUncomparedArguments(true)
                .withName("n")
                .withTimeout(Duration.ofSeconds(1))
                .withPropagation(Propagation.REQUIRES_NEW)
                .withPrepare(Prepare.ON_REQUEST)
                .withLocks("l")
                .withLockWait(Duration.ZERO)
                .withSaga();

        assertThat(options.name()).isEqualTo("n");
        assertThat(options.timeout()).hasSeconds(1);
        assertThat(options.propagation()).isEqualTo(Propagation.REQUIRES_NEW);
        assertThat(options.prepare()).isEqualTo(Prepare.ON_REQUEST);
        assertThat(options.locks()).containsExactly("l");
        assertThat(options.lockWait()).isZero();
        assertThat(options.tolerateLostCalls()).isTrue();
        assertThat(options.sharedIdempotencyKey()).isTrue();
        assertThat(options.tolerateUncomparedArguments()).isTrue();
        assertThat(options.resume()).isEqualTo(SAGA);
        assertThat(options.onFailure()).isEqualTo(TurnFailure.SUSPEND);
        assertThat(options.withName("other").saga()).isTrue();
        assertThat(options.rollbackFor()).containsExactly(IOException.class);
        assertThat(options.idempotencyKey()).isEqualTo("key");
        assertThat(options.idempotencyArguments()).containsExactly(1, null);
        assertThat(options.awaitCompletion()).isZero();
        assertThat(options.snapshot()).containsExactly("a");
        assertThat(options.noRollbackFor()).containsExactly(Error.class);
        assertThat(options)
                .isEqualTo(options.withIdempotencyKey("key", 1, null))
                .hasSameHashCodeAs(options.withIdempotencyKey("key", 1, null))
                .isNotEqualTo(options.withSnapshot("b"));
    }

    @Test
    void optionsDoNotChangeWithTheirCopiesOrArguments() {
        Object[] arguments = {1};
        GlobalTransactionOptions options = GlobalTransactionOptions.DEFAULTS.withIdempotencyKey("key", arguments);
        arguments[0] = 2;

        assertThat(options.idempotencyArguments()).containsExactly(1);
        assertThat(GlobalTransactionOptions.DEFAULTS.idempotencyKey()).isNull();
    }

    @Test
    void textOmitsTheIdempotencyKeyAndItsArguments() {
        assertThat(GlobalTransactionOptions.DEFAULTS
                        .withSaga()
                        .withIdempotencyKey("secret", "private")
                        .toString())
                .contains("saga=true")
                .doesNotContain("secret", "private");
    }
}

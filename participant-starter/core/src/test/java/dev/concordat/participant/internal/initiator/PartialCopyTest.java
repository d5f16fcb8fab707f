package dev.concordat.participant.internal.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.internal.cluster.Clusters;
import dev.concordat.participant.internal.context.ScopePolicy;
import dev.concordat.participant.internal.feature.TransactionFeatures;
import dev.concordat.participant.internal.guard.ContextlessWork;
import dev.concordat.participant.internal.guard.StrictMode;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class PartialCopyTest {

    private final GlobalTransactionOptions keyed =
            GlobalTransactionOptions.DEFAULTS.withName("pay").withIdempotencyKey("key");

    @Test
    void strictModeRejectsACopyWithNewLists() {
        GlobalTransactionOptions copy = options(keyed.name(), new ArrayList<>(keyed.rollbackFor()));

        assertThatThrownBy(() -> execute(copy, true)).hasMessageContaining("[idempotencyKey]");
        assertThatThrownBy(() -> execute(copy.withName("other").withSaga(), true))
                .hasMessageContaining("[idempotencyKey]");
    }

    @Test
    void renamedCopyIsLoggedAndRejectedInStrictMode(CapturedOutput output) {
        GlobalTransactionOptions copy = options("renamed", keyed.rollbackFor());

        assertThat(execute(copy, false)).isEqualTo("ran");
        assertThat(output).contains("name=renamed, dropped=[idempotencyKey]");
        assertThatThrownBy(() -> execute(copy, true)).hasMessageContaining("[idempotencyKey]");
    }

    @Test
    void warningAboutOneOptionDoesNotHideTheLossOfAnother(CapturedOutput output) {
        PartialCopyGuard guard = new PartialCopyGuard(StrictMode.OFF);
        GlobalTransactionOptions locking = GlobalTransactionOptions.DEFAULTS.withLocks("account");

        guard.check(options("both", locking.rollbackFor()));
        guard.check(options("both", keyed.rollbackFor()));

        assertThat(output).contains("name=both, dropped=[locks]", "name=both, dropped=[idempotencyKey]");
    }

    @Test
    void defensiveCopyWithoutANameIsLoggedAndRejectedInStrictMode(CapturedOutput output) {
        GlobalTransactionOptions unnamed = options(null, List.of()).withIdempotencyKey("key");
        GlobalTransactionOptions copy = new GlobalTransactionOptions(
                unnamed.name(),
                null,
                unnamed.propagation(),
                List.copyOf(unnamed.rollbackFor()),
                List.copyOf(unnamed.noRollbackFor()),
                false);

        assertThat(execute(copy, false)).isEqualTo("ran");
        assertThat(output).contains("name=null, dropped=[idempotencyKey]");
        assertThatThrownBy(() -> execute(copy, true)).hasMessageContaining("[idempotencyKey]");
    }

    @Test
    void readsBeforeATransactionDoNotAffectLaterOptions() {
        GlobalTransactionOptions plain = options(null, List.of());
        GlobalTransactionOptions policy = plain.withIdempotencyKey("key");
        execute(plain.withRollbackRules(policy.rollbackFor(), policy.noRollbackFor()), true);

        GlobalTransactionOptions next =
                new GlobalTransactionOptions(null, null, Propagation.SUPPORTS, List.of(), List.of(), false);

        assertThat(execute(next, true)).isEqualTo("ran");
    }

    @Test
    void acceptsACopyThatSetsTheOptionAgain() {
        GlobalTransactionOptions original =
                GlobalTransactionOptions.DEFAULTS.withName("pay").withSaga();

        assertThat(execute(options(original.name(), List.of()).withSaga(), true))
                .isEqualTo("ran");
    }

    @Test
    void acceptsUnrelatedOptionsWithAnEqualName() {
        assertThat(keyed.name()).isEqualTo("pay");

        assertThat(execute(options("pay", List.copyOf(keyed.rollbackFor())), true))
                .isEqualTo("ran");
    }

    @Test
    void copyOfTheSameOperationIsRejectedOutsideStrictMode() {
        GlobalTransactionOptions unnamed =
                options(null, List.of()).withIdempotencyKey("key").withLocks("account");

        assertThatThrownBy(() -> execute(options(null, unnamed.rollbackFor()), false))
                .hasMessageContaining("[idempotencyKey, locks]");
        assertThatThrownBy(() -> execute(options(unnamed.withName("pay").name(), List.of()), false))
                .hasMessageContaining("[idempotencyKey, locks]");
    }

    @Test
    void acceptsACopyThatRemovesItsLocksExplicitly() {
        GlobalTransactionOptions locking = options(null, List.of()).withLocks("account");

        assertThat(execute(options(null, locking.rollbackFor()).withLocks(), true))
                .isEqualTo("ran");
    }

    @Test
    void rulesOfSharedDefaultsDoNotHideTheOriginal() {
        GlobalTransactionOptions shared = GlobalTransactionOptions.DEFAULTS.withLockWait(Duration.ZERO);
        String name = Objects.requireNonNull(
                keyed.withPropagation(Propagation.SUPPORTS).name());

        assertThatThrownBy(() -> execute(options(name, shared.rollbackFor()), false))
                .hasMessageContaining("[idempotencyKey]");
        assertThat(execute(options(shared.withName(name).name(), List.of()), true))
                .isEqualTo("ran");
    }

    @Test
    void neverTakesTheKeyOfAnotherRequestOrOperation() {
        GlobalTransactionOptions first = keyed.withPropagation(Propagation.SUPPORTS);
        GlobalTransactionOptions mixed =
                options(first.withIdempotencyKey("second").name(), first.rollbackFor());
        GlobalTransactionOptions refund = new GlobalTransactionOptions(
                "refund",
                null,
                first.propagation(),
                first.rollbackFor(),
                List.of(),
                false,
                first.prepare(),
                first.locks(),
                null);

        assertThatThrownBy(() -> execute(mixed, false)).hasMessageContaining("[idempotencyKey]");
        assertThatThrownBy(() -> execute(refund, false)).hasMessageContaining("[idempotencyKey]");
    }

    @Test
    void anotherNameAndPropagationDoNotInheritTheKey() {
        GlobalTransactionOptions audit = new GlobalTransactionOptions(
                "audit",
                null,
                Propagation.SUPPORTS,
                keyed.rollbackFor(),
                keyed.noRollbackFor(),
                false,
                keyed.prepare(),
                keyed.locks(),
                null);

        assertThatThrownBy(() -> execute(audit, false)).hasMessageContaining("[idempotencyKey]");
    }

    @Test
    void copyOfAConversationMustSetPrepareAgain() {
        GlobalTransactionOptions original = options("order", List.of()).withPrepare(Prepare.ON_REQUEST);
        GlobalTransactionOptions copy = options(original.name(), List.of());
        GlobalTransactionOptions explicit = new GlobalTransactionOptions(
                original.name(), null, Propagation.SUPPORTS, List.of(), List.of(), false, Prepare.DEFAULT);

        assertThatThrownBy(() -> execute(copy, false)).hasMessageContaining("[prepare]");
        assertThat(execute(copy.withPrepare(Prepare.DEFAULT), true)).isEqualTo("ran");
        assertThat(execute(explicit, true)).isEqualTo("ran");
    }

    private static GlobalTransactionOptions options(@Nullable String name, List<Class<? extends Throwable>> rules) {
        return new GlobalTransactionOptions(name, null, Propagation.SUPPORTS, rules, List.of(), false);
    }

    private static String execute(GlobalTransactionOptions options, boolean strict) {
        Clusters unused = new Clusters("concordat", () -> {
            throw new AssertionError("SUPPORTS begins no transaction");
        });
        Duration time = Duration.ofSeconds(1);
        Initiator initiator = Initiators.of(
                unused,
                new InitiatorSettings(new ParticipantName("shop"), time, time, time, time, PrepareMode.ON_RETURN));
        return new CoordinatedTransactionTemplate(
                        initiator,
                        TransactionFeatures.of(),
                        List::of,
                        new ScopePolicy(strict, false),
                        ContextlessWork.lenient())
                .execute(options, transaction -> "ran");
    }
}

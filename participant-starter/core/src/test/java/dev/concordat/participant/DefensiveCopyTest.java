package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests copies that get neither the name nor a list of their original. */
class DefensiveCopyTest {

    private static final List<String> KEY = List.of("idempotencyKey");

    private final GlobalTransactionOptions keyed = GlobalTransactionOptions.DEFAULTS.withIdempotencyKey("key");

    @BeforeEach
    void forgetTheReadsOfOtherTests() {
        var unused = unrelated();
    }

    @Test
    void copyWithCopiedListsMayHaveLostTheKey() {
        GlobalTransactionOptions copy = new GlobalTransactionOptions(
                keyed.name(),
                Duration.ofSeconds(5),
                keyed.propagation(),
                List.copyOf(keyed.rollbackFor()),
                new ArrayList<>(keyed.noRollbackFor()),
                keyed.tolerateLostCalls(),
                keyed.prepare(),
                List.copyOf(keyed.locks()),
                keyed.lockWait());

        assertThat(copy.idempotencyKey()).isNull();
        assertThat(copy.dropped()).isEqualTo(new DroppedOptions(KEY, false));
        assertThat(copy.withIdempotencyKey("key").dropped()).isEqualTo(DroppedOptions.NONE);
    }

    @Test
    void copyByAShortConstructorMayHaveLostItsLocks() {
        GlobalTransactionOptions original = keyed.withLocks("account");
        List<Class<? extends Throwable>> rules = new ArrayList<>(original.rollbackFor());
        rules.add(IOException.class);

        GlobalTransactionOptions copy = new GlobalTransactionOptions(
                null, null, Propagation.REQUIRES_NEW, rules, List.copyOf(original.noRollbackFor()), false);

        assertThat(copy.dropped()).isEqualTo(new DroppedOptions(List.of("idempotencyKey", "locks"), false));
    }

    @Test
    void optionsWithTheirOwnNameMayCopyTheRules() {
        GlobalTransactionOptions other = new GlobalTransactionOptions(
                "other",
                null,
                keyed.propagation(),
                List.copyOf(keyed.rollbackFor()),
                List.copyOf(keyed.noRollbackFor()),
                false);

        assertThat(other.dropped()).isEqualTo(DroppedOptions.NONE);
    }

    @Test
    void optionsAfterLoggingAreUnrelated() {
        assertThat(keyed.name() + " " + keyed.propagation() + " " + keyed.tolerateLostCalls())
                .isEqualTo("null REQUIRED false");
        assertThat(keyed.rollbackFor()).isEmpty();
        assertThat(keyed.rollbackFor()).doesNotContain(IOException.class);

        GlobalTransactionOptions next =
                new GlobalTransactionOptions(null, null, Propagation.REQUIRED, List.of(), List.of(), false);

        assertThat(next.dropped()).isEqualTo(DroppedOptions.NONE);
    }

    @Test
    void readsInAnotherMethodOrAnEarlierCallAreNoEvidence() {
        var unused = constructThenRead();

        assertThat(constructThenRead().dropped()).isEqualTo(DroppedOptions.NONE);
        assertThat(unrelated().dropped()).isEqualTo(DroppedOptions.NONE);
    }

    @Test
    void optionsAfterAWholeCopyAreUnrelated() {
        GlobalTransactionOptions copy = new GlobalTransactionOptions(
                keyed.name(), null, keyed.propagation(), keyed.rollbackFor(), keyed.noRollbackFor(), false);
        GlobalTransactionOptions next =
                new GlobalTransactionOptions(null, null, Propagation.REQUIRED, List.of(), List.of(), false);

        assertThat(copy.idempotencyKey()).isEqualTo("key");
        assertThat(copy.dropped()).isEqualTo(DroppedOptions.NONE);
        assertThat(next.dropped()).isEqualTo(DroppedOptions.NONE);
    }

    @Test
    void laterReadsDoNotHideTheOriginal() {
        GlobalTransactionOptions policy = GlobalTransactionOptions.DEFAULTS
                .withPrepare(Prepare.ON_REQUEST)
                .withRollbackRules(List.of(IOException.class), List.of());
        List<Class<? extends Throwable>> abort = new ArrayList<>(keyed.rollbackFor());
        List<Class<? extends Throwable>> keep = new ArrayList<>(keyed.noRollbackFor());
        abort.addAll(policy.rollbackFor());
        abort.forEach(rule -> assertThat(keyed.noRollbackFor()).doesNotContain(rule));

        GlobalTransactionOptions copy =
                new GlobalTransactionOptions(null, null, Propagation.REQUIRED, abort, keep, false);

        assertThat(copy.dropped()).isEqualTo(new DroppedOptions(List.of("idempotencyKey", "prepare"), false));
    }

    private GlobalTransactionOptions constructThenRead() {
        GlobalTransactionOptions options =
                new GlobalTransactionOptions(null, null, Propagation.REQUIRED, List.of(), List.of(), false);
        assertThat(keyed.rollbackFor()).isEqualTo(keyed.noRollbackFor());
        return options;
    }

    private static GlobalTransactionOptions unrelated() {
        return new GlobalTransactionOptions(null, null, Propagation.REQUIRED, List.of(), List.of(), false);
    }
}

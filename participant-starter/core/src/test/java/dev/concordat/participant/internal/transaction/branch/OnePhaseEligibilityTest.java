package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which transactions the registry lets commit in one phase. */
class OnePhaseEligibilityTest {

    private static final ParticipantName SELF = new ParticipantName("shop");

    private final BranchRegistry registry = BranchRegistry.ofInitiator(SELF, true);
    private final BranchId branch = registry.local().open();

    static Stream<Named<Consumer<BranchRegistry>>> obstacles() {
        return Stream.of(
                Named.of("a disclosed id", BranchRegistry::requireTwoPhaseCommit),
                Named.of("a requested lock", BranchRegistry::requireDecision),
                Named.of("an acquired lock", BranchRegistry::markLocked),
                Named.of("an open branch", it -> it.local().open()),
                Named.of(
                        "a tolerated lost call",
                        it -> it.calls().recordLost(it.calls().open(), null, "lost")),
                Named.of(
                        "a TCC branch",
                        it -> it.local().recordVote(it.local().openIn(ResourceTag.of("tcc")), Vote.PREPARED)),
                Named.of(
                        "a failed TCC try",
                        it -> it.local().recordFailure(it.local().open(), new LocalWork("try", true))),
                Named.of(
                        "a rolled-back branch",
                        it -> it.local().recordRollback(it.local().open(), LocalWork.UNKNOWN)),
                Named.of("rolled-back JPA work", it -> it.local().recordRollback(LocalWork.UNKNOWN)),
                Named.of("rollback-only", it -> it.setGlobalRollbackOnly(new AbortCause("requested", "no"))),
                Named.of("another held branch", it -> {
                    BranchId other = it.local().open();
                    it.local().recordJoin(other, other, "i-1", LocalWork.UNKNOWN);
                }));
    }

    @ParameterizedTest
    @MethodSource("obstacles")
    void takesTwoPhasesWith(Consumer<BranchRegistry> obstacle) {
        obstacle.accept(registry);

        assertThat(registry.trySealForOnePhase(branch)).isFalse();
        assertThat(registry.isSealed()).isFalse();
    }

    @Test
    void calleeNeverCommitsInOnePhase() {
        BranchRegistry callee = BranchRegistry.ofCall(branch, SELF);

        assertThat(callee.trySealForOnePhase(callee.local().open())).isFalse();
    }

    @Test
    void ignoresBranchesWithoutWorkAndRejectsLaterOnes() {
        registry.local().recordVote(registry.local().open(), Vote.READ_ONLY);
        registry.local().recordRollback(registry.local().open(), new LocalWork("optional", true));

        assertThat(registry.trySealForOnePhase(branch)).isTrue();
        assertThatThrownBy(registry.local()::open).hasMessageContaining("already ended");
    }
}

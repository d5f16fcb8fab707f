package dev.concordat.coordinator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.LogStatus;
import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Header;
import dev.concordat.coordinator.transaction.Rejection;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests a node that has just started: it already accepts calls, but has applied only old entries.
 */
class LaggingNodeTest {

    private final RuntimeFixture fixture = new RuntimeFixture();
    private final Coordinator late;
    private final TransactionId id;

    LaggingNodeTest() {
        ReplicatedLog behind = new LaggingLog(fixture.log, CoordinatorState.empty());
        Proposer proposer = new GroupCommit(behind, Runnable::run, () -> false);
        late = new Coordinator(
                new LogAccess(behind, proposer, RuntimeFixture.SHORT),
                proposer,
                fixture.voting,
                fixture.completions,
                fixture.clock,
                new TransactionAdmission(100, new NodeVitals(), new AdmissionLimiter()));
        Reply begun = fixture.coordinator.begin(null, Duration.ofMinutes(1), requester("alice"));
        id = ((Reply.Accepted) begun).transaction().id();
    }

    private static Requester requester(@Nullable String principal) {
        return new Requester(principal, null, null);
    }

    @Test
    void laggingNodeRejectsADecisionByAnotherPrincipal() {
        assertThat(RuntimeFixture.rejection(late.abort(id, null, List.of(), requester("mallory"))))
                .isEqualTo(new Rejection.NotOwner(id));
    }

    @Test
    void laggingNodeRejectsADecisionByAnUnnamedCaller() {
        assertThat(RuntimeFixture.rejection(late.abort(id, null, List.of(), requester(Header.ANONYMOUS))))
                .isEqualTo(new Rejection.NotOwner(id));
    }

    @Test
    void laggingNodeCommitsForTheOwner() {
        CommitSpec commit =
                new CommitSpec(id, List.of(RuntimeFixture.branch("1", null)), Duration.ofSeconds(5), Duration.ZERO);

        assertThat(RuntimeFixture.decided(
                                late.beginCommit(commit, requester("alice")).await())
                        .decision())
                .isEqualTo(Decision.COMMIT);
    }

    /** A log whose applied state is stale until a read. */
    private static final class LaggingLog implements ReplicatedLog {

        private final ReplicatedLog log;
        private @Nullable CoordinatorState old;

        LaggingLog(ReplicatedLog log, CoordinatorState old) {
            this.log = log;
            this.old = old;
        }

        @Override
        public CompletableFuture<List<Reply>> append(List<Command> commands) {
            return log.append(commands);
        }

        @Override
        public CompletableFuture<CoordinatorState> read() {
            old = null;
            return log.read();
        }

        @Override
        public CoordinatorState applied() {
            return old == null ? log.applied() : old;
        }

        @Override
        public LogStatus status() {
            return log.status();
        }

        @Override
        public long takeSnapshot() {
            return log.takeSnapshot();
        }

        @Override
        public void close() {
            log.close();
        }
    }
}

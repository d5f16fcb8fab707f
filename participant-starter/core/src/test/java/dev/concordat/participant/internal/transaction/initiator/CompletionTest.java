package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests how completion handles locally held work and work on other threads. */
class CompletionTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);
    private static final GlobalTransactionOptions OPTIONS = GlobalTransactionOptions.DEFAULTS;

    private final StubCoordinator coordinator = new StubCoordinator();
    private final List<Initiator> created = new ArrayList<>();
    private final Initiator initiator = initiator(BUDGET);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    CompletionTest() {
        log.start();
        ((Logger) LoggerFactory.getLogger(Initiator.class.getPackageName())).addAppender(log);
    }

    private Initiator initiator(Duration budget) {
        Initiator fresh = Initiators.of(
                TestClients.of(
                        TestClients.settings(List.of(URI.create(coordinator.url())), null, BUDGET, BUDGET, BUDGET)),
                new InitiatorSettings(
                        new ParticipantName("travel"), Duration.ofMinutes(1), budget, budget, Duration.ZERO));
        created.add(fresh);
        return fresh;
    }

    @AfterEach
    void stop() {
        ((Logger) LoggerFactory.getLogger(Initiator.class.getPackageName())).detachAppender(log);
        // Otherwise aborts would be resent to a port that another test may get.
        coordinator.reset();
        created.forEach(Initiator::close);
        coordinator.close();
    }

    /** A local transaction that this process holds open. */
    private static final class Held implements HeldEnlistment {

        final List<String> ends = new ArrayList<>();
        private final BranchId branch;
        private final Vote vote;
        private final @Nullable String detail;

        Held(BranchScope scope, Vote vote, @Nullable String detail) {
            this.branch = scope.branches().local().open();
            this.vote = vote;
            this.detail = detail;
            scope.branches().local().recordJoin(branch, branch, "travel-0", LocalWork.UNKNOWN);
            scope.enlistments().add(this);
        }

        @Override
        public VoteResult vote() {
            ends.add("voted");
            return new VoteResult(branch, vote, detail, false);
        }

        @Override
        public void end(Outcome outcome) {
            ends.add(outcome.name());
        }
    }

    private List<String> requests() {
        return coordinator.decisions().stream()
                .map(request -> request.path().substring(request.path().lastIndexOf('/') + 1))
                .toList();
    }

    @Test
    void locallyHeldBranchVotesAndIsCommittedWithItsVote() {
        BranchScope scope = Initiators.begin(initiator, OPTIONS);
        Held held = new Held(scope, Vote.PREPARED, ReceiptsHeader.voteDetail(0));

        initiator.complete(scope, null);

        assertThat(held.ends).containsExactly("voted");
        assertThat(requests()).containsExactly("commit");
        assertThat(coordinator.decisions().get(0).body())
                .contains("\"prepared\"")
                .doesNotContain("instance");
    }

    @Test
    void refusalOfALocallyHeldBranchAbortsTheTransaction() {
        BranchScope scope = Initiators.begin(initiator, OPTIONS);
        new Held(scope, Vote.REFUSED, "a constraint failed");

        assertThatThrownBy(() -> initiator.complete(scope, null))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("a constraint failed");
        assertThat(requests()).doesNotContain("commit");
    }

    @Test
    void locallyHeldBranchRollsBackWithoutAVoteIfRollbackOnly() {
        BranchScope scope = Initiators.begin(initiator, OPTIONS);
        Held held = new Held(scope, Vote.PREPARED, null);
        scope.branches().setRollbackOnly(AbortCode.REQUESTED, "no room");

        assertThatThrownBy(() -> initiator.complete(scope, null)).isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(held.ends).containsExactly("ABORTED");
        assertThat(requests()).doesNotContain("commit");
    }

    @Test
    void locallyHeldBranchRollsBackWhenTheWorkFails() {
        BranchScope scope = Initiators.begin(initiator, OPTIONS);
        Held held = new Held(scope, Vote.PREPARED, null);

        initiator.abortAfterFailure(scope, new IllegalStateException("failed"));

        assertThat(held.ends).containsExactly("ABORTED");
    }

    @Test
    void taskNotStartedByTheTimeoutPreventsTheCommit() {
        BranchScope scope = Initiators.begin(initiator, OPTIONS.withTimeout(Duration.ofMillis(50)));
        BranchScope.Binding binding = scope.bind();
        CapturedContext.capture();
        binding.close();

        assertThatThrownBy(() -> initiator.complete(scope, null))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("unfinished-work");
    }

    @Test
    void onlyAnUnconfirmedAbortIsLogged() {
        initiator.abortAfterFailure(prepared(), new IllegalStateException("failed"));
        coordinator.respondWith(request -> new Response(200, "{\"status\":\"committed\",\"decision\":\"commit\"}"));
        initiator.abortAfterFailure(prepared(), new IllegalStateException("failed"));
        assertThat(log.list).extracting(ILoggingEvent::getLevel).doesNotContain(Level.WARN);

        coordinator.respondWith(StubCoordinator::refusing);
        initiator(Duration.ofMillis(300)).abortAfterFailure(prepared(), new IllegalStateException("failed"));

        assertThat(log.list)
                .filteredOn(event -> event.getLevel() == Level.WARN)
                .singleElement()
                .extracting(ILoggingEvent::getMessage)
                .asString()
                .startsWith("No coordinator confirmed a decision");
    }

    private BranchScope prepared() {
        BranchScope scope = Initiators.begin(initiator, OPTIONS);
        scope.branches().local().recordVote(scope.branches().local().open(), Vote.PREPARED);
        return scope;
    }
}

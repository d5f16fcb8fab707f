package dev.concordat.participant.internal.transaction.incoming;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.CapturedContext;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests the content of a response's branches header. */
class IncomingCallTest {

    private final BranchRegistry registry = BranchRegistry.ofCall(new BranchId("1"), new ParticipantName("bank"));
    private final BranchScope scope = TestDefaults.scope(
            TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
            registry,
            Duration.ofMillis(300),
            System::nanoTime);
    private final List<String> withdrawn = new ArrayList<>();
    private Set<String> gone = Set.of();
    private final IncomingCall response = builder(false);
    private final List<HeldEnlistment.Outcome> ends = new ArrayList<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    IncomingCallTest() {
        log.start();
        ((Logger) LoggerFactory.getLogger(IncomingCall.class)).addAppender(log);
        scope.enlistments().add(new HeldEnlistment() {
            @Override
            public VoteResult vote() {
                throw new IllegalStateException("nobody asks");
            }

            @Override
            public void end(Outcome outcome) {
                assertThat(registry.isSealed())
                        .as("nothing joins what has ended")
                        .isTrue();
                ends.add(outcome);
            }
        });
    }

    @AfterEach
    void stop() {
        ((Logger) LoggerFactory.getLogger(IncomingCall.class)).detachAppender(log);
    }

    private IncomingCall builder(boolean redirectsReported) {
        return new IncomingCall(
                scope,
                branches -> {
                    branches.forEach(branch -> withdrawn.add(branch.branch().value()));
                    return branches.stream()
                            .filter(branch -> gone.contains(branch.branch().value()))
                            .collect(Collectors.<BranchKey>toSet());
                },
                redirectsReported,
                false);
    }

    private void prepare() {
        registry.local().recordVote(registry.local().open(), Vote.PREPARED);
    }

    private static List<String> votes(BranchesHeader header) {
        return header.branches().stream()
                .map(entry -> entry.branch() + " " + entry.vote())
                .toList();
    }

    private void submitTask() {
        BranchScope.Binding binding = scope.bind();
        CapturedContext.capture();
        binding.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 304, 399})
    void successReportsTheVotesAndKeepsHeldBranches(int status) {
        prepare();

        assertThat(votes(response.finish(false, status, null))).containsExactly("1 PREPARED");
        assertThat(ends).containsExactly(HeldEnlistment.Outcome.KEPT);
        assertThat(withdrawn).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 500})
    void anErrorLeavesNothingBehind(int status) {
        prepare();
        prepare();
        gone = Set.of("1", "1.1");

        assertThat(votes(response.finish(false, status, null))).isEmpty();
        assertThat(withdrawn).containsExactly("1", "1.1");
        assertThat(ends).containsExactly(HeldEnlistment.Outcome.UNDONE);
        assertThat(log.list).isEmpty();
    }

    @Test
    void branchThatAnErrorCouldNotRollBackIsNeverListedAsPrepared() {
        prepare();
        prepare();
        gone = Set.of("1");

        assertThat(votes(response.finish(true, 200, null))).containsExactly("1.1 REFUSED");
        assertThat(log.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .endsWith("branches=[1.1]");
    }

    @Test
    void withdrawsNothingIfNothingIsPrepared() {
        assertThat(votes(response.finish(true, 500, null))).isEmpty();
        assertThat(withdrawn).isEmpty();
    }

    @Test
    void heldWorkIsFullyUndoneIfTheTransactionIsRollbackOnly() {
        prepare();
        registry.setRollbackOnly(AbortCode.REQUESTED, "no room");

        assertThat(votes(response.finish(false, 200, null))).containsExactly("1 REFUSED");
        assertThat(ends).containsExactly(HeldEnlistment.Outcome.ABORTED);
    }

    @Test
    void headerIsComputedOnce() {
        prepare();
        BranchesHeader first = response.finish(false, 200, null);

        assertThat(response.finish(true, 500, null)).isSameAs(first);
        assertThat(withdrawn).isEmpty();
    }

    @Test
    void refusalForRolledBackWorkIncludesTheFailure() {
        BranchId local = registry.local().open();
        registry.local().recordRollback(local, new LocalWork("Accounts.debit", false));

        assertThat(response.finish(false, 200, "java.lang.IllegalStateException: no money")
                        .format())
                .contains("no money");
    }

    @Test
    void awaitsWorkOnOtherThreadsBeforeReportingVotes() {
        submitTask();

        assertThat(votes(response.finish(false, 200, null))).containsExactly("1 REFUSED");
        assertThat(registry.rollbackCause())
                .hasValueSatisfying(
                        abortCause -> assertThat(abortCause.reason()).isEqualTo("unfinished-work"));
    }

    @Test
    void redirectThatCouldLoseVotesIsNotAllowed() {
        prepare();

        assertThat(response.mustNotRedirect(200, null)).isFalse();
        assertThat(builder(true).mustNotRedirect(302, null)).isFalse();
        assertThat(response.mustNotRedirect(302, null)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "/next, false",
        "http://Stock:8080/next, false",
        "https://files.example/a, true",
        "//stock@files.example, true"
    })
    void signedCallIsNotRedirectedToAnotherHostUnseen(String location, boolean refused) {
        IncomingCall call = builder(false);
        call.markSignedFor("stock");

        assertThat(call.mustNotRedirect(302, location)).isEqualTo(refused);
    }

    @Test
    void aRedirectThatLosesNothingMayBeSent() {
        registry.local().recordVote(registry.local().open(), Vote.READ_ONLY);

        assertThat(response.mustNotRedirect(302, null)).isFalse();
    }

    @Test
    void redirectAfterTheVotesAreReportedLosesNothing() {
        prepare();
        response.finish(false, 200, null);

        assertThat(response.mustNotRedirect(302, null)).isFalse();
    }

    @Test
    void awaitsWorkOnOtherThreadsBeforeARedirect() {
        submitTask();

        assertThat(response.mustNotRedirect(302, null)).isTrue();
        assertThat(registry.rollbackCause())
                .hasValueSatisfying(
                        abortCause -> assertThat(abortCause.reason()).isEqualTo("unfinished-work"));
    }

    @Test
    void untrackedAsyncWorkCannotBeCommitted() {
        response.markAsync();

        assertThat(votes(response.finish(false, 200, null))).containsExactly("1 REFUSED");
    }

    @Test
    void trackedAsyncWorkCanBeCommitted() {
        response.markAsync();
        response.markContextPropagated();

        assertThat(votes(response.finish(false, 200, null))).isEmpty();
    }
}

package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.fence.JdbcFenceJournal;
import dev.concordat.participant.internal.transaction.branch.BranchEvidence;
import dev.concordat.participant.internal.transaction.branch.FenceKind;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.DeferredCallbacks;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.participant.testapp.ScriptedDatabase;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.DataAccessException;

/** Tests how the resource interprets the server's responses about a branch. */
@ExtendWith(OutputCaptureExtension.class)
class JdbcResourceTest {

    private static final BranchKey KEY = new BranchKey(TransactionId.of(1, new byte[10]), new BranchId("1"));
    private static final Gid GID = new Gid(JdbcFixture.OWNER, KEY, Duration.ofSeconds(30));
    private static final String PREPARED = "pg_prepared_xacts p";
    private static final String COMMIT = "commit prepared '" + GID.format() + "'";
    private static final String ROLLBACK = "rollback prepared '" + GID.format() + "'";

    private final ScriptedDatabase server = new ScriptedDatabase("app");
    private final JdbcFenceJournal journal = mock();
    private final DeferredCallbacks callbacks = mock();
    private final SlotAllocator slots = mock();
    private final HeldTransactions held = mock();
    private final JdbcResource resource = new JdbcResource(server, JdbcFixture.OWNER, journal, callbacks, held, slots);

    @BeforeEach
    void givenEmptyFence() {
        when(journal.find(any())).thenReturn(Optional.empty());
        when(held.instance()).thenReturn("i-1");
    }

    private void givenPrepared(String owner, boolean ours, boolean asMember) {
        server.returnRows(PREPARED, "gid,owner,self,ours,ours_as_member,age", new Object[] {
            GID.format(), owner, "app", ours, asMember, 5_000L
        });
    }

    @Test
    void commitFinishesThePreparedBranchAndReleasesCallbacksAndSlot() {
        givenPrepared("app", true, true);
        server.once();
        when(journal.find(KEY)).thenReturn(Optional.of(FenceKind.WORK));
        DatabaseIdentity identity = new DatabaseIdentity("server", 1, 0);
        resource.branches().primaryTracker().onConnection(identity);

        assertThat(resource.commit(KEY).result()).isEqualTo(CommitResult.DONE);

        assertThat(server.sent()).contains(COMMIT);
        verify(callbacks).fire(KEY, true);
        verify(held).fireCallbacks(KEY, true);
        verify(slots).onCompleted(identity, GID.format(), true);
    }

    @Test
    void abortRollsBackThePreparedBranchAndNotifiesCallbacks() {
        givenPrepared("app", true, true);
        server.once();
        when(journal.find(KEY)).thenReturn(Optional.empty()).thenReturn(Optional.of(FenceKind.TOMBSTONE));
        when(journal.writeTombstone(KEY)).thenReturn(true);

        assertThat(resource.rollback(KEY).result()).isEqualTo(AbortResult.DONE);

        assertThat(server.sent()).contains(ROLLBACK);
        verify(callbacks).fire(KEY, false);
        verify(held).fireCallbacks(KEY, false);
    }

    @Test
    void locallyPreparedBranchNeedsNoLookup() {
        resource.branches().cacheGid(GID);

        resource.commit(KEY);

        assertThat(server.sent()).containsExactly(COMMIT);
        assertThat(resource.isKnownLocally(KEY)).isFalse();
    }

    @Test
    void branchOfAGrantedRoleIsFinishedAsThatRole() {
        givenPrepared("the owner", false, true);

        resource.commit(KEY);

        assertThat(server.sent()).containsSubsequence("set role \"the owner\"", COMMIT);
        assertThat(server.sent().get(server.sent().indexOf(COMMIT) + 1)).contains("concordat.former_role");
    }

    @Test
    void branchOfAForeignRoleIsReportedAsNotDone() {
        givenPrepared("stranger", false, false);

        assertThat(resource.commit(KEY).detail()).contains("stranger");

        assertThat(server.sent()).doesNotContain(COMMIT);
        assertThat(resource.unfinishable()).singleElement().asString().endsWith("GRANT stranger TO app");
    }

    @Test
    void alreadyCommittedBranchIsDone() {
        when(journal.find(KEY)).thenReturn(Optional.of(FenceKind.WORK));

        assertThat(resource.commit(KEY).result()).isEqualTo(CommitResult.DONE);
        assertThat(resource.branches().isAborted(KEY)).isFalse();
    }

    @Test
    void branchWithATombstoneIsAborted() {
        when(journal.find(KEY)).thenReturn(Optional.of(FenceKind.TOMBSTONE));

        assertThat(resource.commit(KEY).result()).isEqualTo(CommitResult.HAZARD);
        assertThat(resource.branches().isAborted(KEY)).isTrue();
    }

    @Test
    void branchBeingFinishedElsewhereIsRetried() {
        givenPrepared("app", true, true);
        server.failOn("commit prepared", "55000");

        assertThat(resource.commit(KEY).result()).isEqualTo(CommitResult.RETRY);
    }

    @Test
    void branchFinishedElsewhereIsLookedUpInTheFence() {
        resource.branches().cacheGid(GID);
        server.failOn("commit prepared", "42704");
        when(journal.find(KEY)).thenReturn(Optional.of(FenceKind.WORK));

        assertThat(resource.commit(KEY).result()).isEqualTo(CommitResult.DONE);
    }

    private void givenDeferredCallbacks() {
        resource.branches().cacheGid(GID);
        when(callbacks.mayHavePending()).thenReturn(true);
        when(callbacks.hasPending(KEY)).thenReturn(true);
    }

    @Test
    void callbacksReceiveACommitDeliveredToAnotherInstance() {
        givenDeferredCallbacks();
        when(journal.findAll(List.of(KEY))).thenReturn(Map.of(KEY, FenceKind.WORK));

        resource.fireCompletedCallbacks(Set.of(GID.format()));
        verify(journal, never()).findAll(any());
        resource.fireCompletedCallbacks(Set.of());

        verify(callbacks).fire(KEY, true);
        assertThat(resource.isKnownLocally(KEY)).isFalse();
    }

    @Test
    void branchWithoutAFenceRowHasNoOutcomeAndIsCheckedAgain() {
        givenDeferredCallbacks();
        when(journal.findAll(List.of(KEY))).thenReturn(Map.of()).thenReturn(Map.of(KEY, FenceKind.TOMBSTONE));

        resource.fireCompletedCallbacks(Set.of());
        verify(callbacks, never()).fire(any(), anyBoolean());
        resource.fireCompletedCallbacks(Set.of());

        verify(callbacks).fire(KEY, false);
    }

    @Test
    void queriesNoOutcomesWithoutWaitingCallbacks() {
        resource.branches().cacheGid(GID);

        resource.fireCompletedCallbacks(Set.of());
        when(callbacks.mayHavePending()).thenReturn(true);
        resource.fireCompletedCallbacks(Set.of());

        verify(journal, never()).findAll(any());
    }

    /** The order is retried, possibly at another instance. */
    @Test
    void callbacksReceiveTheOutcomeEvenIfFinishingFailedHere() {
        givenDeferredCallbacks();
        server.failOn("commit prepared", "53100");
        assertThatThrownBy(() -> resource.commit(KEY)).isInstanceOf(DataAccessException.class);
        when(journal.findAll(List.of(KEY))).thenReturn(Map.of(KEY, FenceKind.WORK));

        resource.fireCompletedCallbacks(Set.of());

        verify(callbacks).fire(KEY, true);
    }

    @Test
    void otherFailuresArePropagated() {
        resource.branches().cacheGid(GID);
        server.failOn("commit prepared", "53100");

        assertThatThrownBy(() -> resource.commit(KEY)).isInstanceOf(DataAccessException.class);
    }

    /**
     * All instances of a service see the branch, but only the one that prepared it knows how long its decisions take.
     */
    @Test
    void branchPreparedByAnotherInstanceKeepsTheUsualTimeout() {
        givenPrepared("app", true, true);

        assertThat(resource.inDoubt(usually -> Duration.ofSeconds(1)).get(0).timeout())
                .isEqualTo(Duration.ofSeconds(30));
        resource.branches().cacheGid(GID);
        assertThat(resource.inDoubt(usually -> Duration.ofSeconds(1)).get(0).timeout())
                .isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void listsOwnInDoubtBranchesWithTheServersAge() {
        givenPrepared("app", true, true);

        assertThat(resource.inDoubt()).singleElement().satisfies(branch -> {
            assertThat(branch.branch()).isEqualTo(KEY);
            assertThat(branch.age()).isEqualTo(Duration.ofSeconds(5));
            assertThat(branch.timeout()).isEqualTo(Duration.ofSeconds(30));
        });
        assertThat(resource.unfinishable()).isEmpty();
        assertThat(resource.branches().isPrepared(GID)).isTrue();
        assertThat(resource.branches().isPrepared(new Gid(JdbcFixture.OWNER, KEY, Duration.ZERO)))
                .as("another name that begins alike")
                .isFalse();
        assertThat(resource.ownerOf(KEY)).contains("app");
    }

    @Test
    void anotherInstanceIsKnownByTheNameOfItsSession() {
        String mark = "held " + KEY.transaction() + " ";
        server.returnRows(
                "pg_stat_activity", "application_name", new Object[] {mark + "i-1"}, new Object[] {mark + "i-2"});

        assertThat(resource.findRemoteHolder(KEY.transaction())).contains("i-2");
    }

    @Test
    void overlapWithABranchOfTheSameTransactionNamesTheTable() {
        BranchKey later = new BranchKey(KEY.transaction(), new BranchId("2"));
        server.returnRows("with locks as materialized", "gid,tables", new Object[] {GID.format(), "account"});
        assertThat(resource.branches().describeSelfConflict(later, 7))
                .as("none of its transaction was prepared here")
                .isEmpty();
        assertThat(server.sent()).isEmpty();
        resource.branches().cacheGid(GID);

        assertThat(resource.branches().describeSelfConflict(later, 7))
                .get()
                .asString()
                .startsWith("branch 2 has used account, in which branch 1 of the same transaction");
    }

    @Test
    void unfinishableBranchIsWarnedAboutOnce(CapturedOutput output) {
        givenPrepared("stranger", false, false);

        for (int i = 0; i < 3; i++) {
            assertThat(resource.inDoubt()).hasSize(1);
        }

        assertThat(output.getAll().lines().filter(line -> line.contains("is not allowed to finish a prepared branch")))
                .hasSize(1);
    }

    @Test
    void heldBranchCastsItsOwnVote() {
        when(held.vote(KEY)).thenReturn(Optional.of(new VoteOutcome(Vote.PREPARED, null)));

        assertThat(resource.vote(KEY).vote()).isEqualTo(Vote.PREPARED);

        assertThat(server.sent()).isEmpty();
        verify(held, never()).abortIfHeld(any(), any());
    }

    @Test
    void decidedBranchIsNoLongerHeld() {
        resource.commit(KEY);
        verify(held).abortIfHeld(KEY, "another execution of it has voted");

        resource.rollback(KEY);

        verify(held).abortIfHeld(KEY, "it is aborted");
        verify(held, never()).vote(any());
    }

    @Test
    void lookupReportsWhetherABranchIsPreparedAndByWhichRole() {
        assertThat(resource.branches().readEvidence(KEY)).isInstanceOf(BranchEvidence.Absent.class);
        givenPrepared("app", true, true);
        assertThat(resource.branches().readEvidence(KEY)).isInstanceOf(BranchEvidence.Prepared.class);

        givenPrepared("stranger", false, false);

        assertThat(resource.branches().readEvidence(KEY)).isEqualTo(new BranchEvidence.Foreign("stranger", "app"));
    }

    @Test
    void branchOfAnotherTransactionIsNotAnOverlap() {
        resource.branches().cacheGid(GID);

        assertThat(resource.branches()
                        .describeSelfConflict(new BranchKey(TransactionId.of(2, new byte[10]), new BranchId("1")), 7))
                .isEmpty();

        assertThat(server.sent()).isEmpty();
    }
}

package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.branch.PreparedBranches;
import dev.concordat.participant.internal.jdbc.branch.SlotAllocator;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.recovery.ClusterContact;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessResourceFailureException;

/** Tests the check whether a branch may begin, which runs before the branch's database is known. */
class BranchAdmissionTest {

    private static final DatabaseIdentity HERE = new DatabaseIdentity("server", 1, 0);

    private final CoordinatorContact contact = mock();
    private final ClusterContact cluster = mock();
    private final SlotAllocator slots = mock();
    private final HeldTransactions held = mock();
    private final DatabaseEntry orders = member();
    private final BranchAdmission admission = new BranchAdmission(contact, slots, () -> List.of(orders), _ -> false);
    private final BranchScope scope = TestDefaults.scope(
            TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]),
            BranchRegistry.ofInitiator(new ParticipantName("bank"), false),
            Duration.ofMinutes(1),
            System::nanoTime);

    BranchAdmissionTest() {
        when(contact.of(any())).thenReturn(cluster);
    }

    private DatabaseEntry member() {
        JdbcResource resource = mock();
        PreparedBranches branches = mock();
        when(branches.watch()).thenReturn(mock());
        when(resource.branches()).thenReturn(branches);
        when(resource.held()).thenReturn(held);
        ParticipatingDatabase database = mock();
        when(database.resource()).thenReturn(resource);
        when(database.metadata())
                .thenReturn(
                        Optional.of(new ConnectionMetadata(HERE, "orders", "app", "app", false, "0", false, 1, false)));
        return new DatabaseEntry(mock(), database, mock(DatabaseChecker.class), mock());
    }

    @Test
    void rejectsABranchWithoutASlot() {
        when(slots.refusal(eq(List.of(HERE)), anyInt())).thenReturn("full");

        assertThat(admission.refusal(scope)).isEqualTo("full");
    }

    @Test
    void workThatJoinsAHeldTransactionNeedsNoSlot() {
        when(slots.refusal(any(), anyInt())).thenReturn("full");
        when(held.holds(scope.transaction())).thenReturn(true);

        assertThat(admission.refusal(scope)).isNull();
    }

    @Test
    void rejectsABranchWithoutACoordinatorRegardlessOfSlots() {
        when(cluster.refusal()).thenReturn("nobody is there");

        assertThat(admission.refusal(scope)).isEqualTo("nobody is there");
        verify(slots, never()).refusal(any(), anyInt());
    }

    @Test
    void databaseNotYetReachedIsNotConsideredFull() {
        when(slots.refusal(any(), anyInt())).thenReturn("full");
        when(orders.database().metadata()).thenReturn(Optional.empty());

        assertThat(admission.refusal(scope)).isNull();
        when(contact.isOpen()).thenReturn(true);
        assertThat(admission.admits(orders)).isTrue();
    }

    @Test
    void aDatabaseAdmitsBranchesThatHaveASlotAndACoordinator() {
        when(contact.isOpen()).thenReturn(true);
        assertThat(admission.admits(orders)).isFalse();
        when(slots.hasFreeSlot(HERE)).thenReturn(true);
        assertThat(admission.admits(orders)).isTrue();
        when(contact.isOpen()).thenReturn(false);
        assertThat(admission.admits(orders)).isFalse();
    }

    private static DatabaseStatus vitals() {
        return new DatabaseStatus(10, List.of("a", "b"), List.of(), 0);
    }

    @Test
    void checkPassesThePreparedTransactionsToTheDatabase() {
        when(orders.database().metadata()).thenReturn(Optional.empty());
        when(orders.checker().check()).thenReturn(vitals());

        assertThat(admission.check(orders)).isEqualTo(vitals());
        verify(orders.database()).recordScan(List.of("a", "b"));

        when(orders.checker().check()).thenThrow(new DataAccessResourceFailureException("away"));
        assertThatThrownBy(() -> admission.check(orders)).hasMessage("away");
        verify(orders.database()).recordScan(null);
    }

    @Test
    void slotGateIsUpdatedByEachCheck() {
        when(orders.checker().check()).thenReturn(vitals());
        BranchAdmission learning = new BranchAdmission(
                contact,
                new SlotAllocator(new SlotAllocator.Limits(8, Duration.ZERO, Duration.ZERO, 50)),
                () -> List.of(orders),
                _ -> false);
        when(contact.isOpen()).thenReturn(true);
        assertThat(learning.admits(orders)).isTrue();

        assertThat(learning.check(orders)).isEqualTo(vitals());

        assertThat(learning.admits(orders)).as("8 are reserved, and 2 taken").isFalse();
    }

    @Test
    void pollsSlotsWhileABranchIsWaiting() throws InterruptedException {
        admission.scanOnShortage();

        verify(slots).awaitShortage();
        verify(slots).scanIfContended(eq(HERE), any());
    }

    @Test
    void unreachableDatabaseDoesNotStopThePolling() {
        doThrow(new DataAccessResourceFailureException("away")).when(slots).scanIfContended(any(), any());

        admission.scanOnShortage();

        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    @Test
    void interruptWhileIdleSkipsThePoll() throws InterruptedException {
        doThrow(new InterruptedException()).when(slots).awaitShortage();

        admission.scanOnShortage();

        assertThat(Thread.interrupted()).isTrue();
        verify(slots, never()).scanIfContended(any(), any());
    }
}

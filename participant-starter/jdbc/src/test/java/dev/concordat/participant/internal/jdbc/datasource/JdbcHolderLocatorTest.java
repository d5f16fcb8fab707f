package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.client.ParticipantDirectory;
import dev.concordat.participant.internal.jdbc.conversation.HeldTransactions;
import dev.concordat.participant.internal.jdbc.database.JdbcResource;
import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.transaction.branch.CallParameters;
import dev.concordat.participant.internal.transaction.branch.HolderList;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator.Holder;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.CannotGetJdbcConnectionException;

/**
 * Tests locating the instance that holds a transaction. Database sessions name the instance, and the coordinators know
 * its URL.
 */
class JdbcHolderLocatorTest {

    private static final TransactionId ID = TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]);
    private static final ParticipantName BANK = new ParticipantName("bank");

    private final JdbcResource resource = mock();
    private final HeldTransactions held = mock();
    private final DataSourceRegistry dataSources = mock();
    private final CoordinatorClient coordinators = mock();
    private final ParticipantDirectory participants = mock();
    private final JdbcHolderLocator holders = holders();
    private final DatabaseEntry reachable;

    JdbcHolderLocatorTest() {
        ParticipatingDatabase database = mock();
        when(database.resource()).thenReturn(resource);
        when(resource.held()).thenReturn(held);
        when(held.instance()).thenReturn("i-1");
        when(resource.findRemoteHolder(ID)).thenReturn(Optional.of("i-2"));
        reachable = new DatabaseEntry(mock(), database, mock(DatabaseChecker.class), mock());
        when(dataSources.entries()).thenReturn(List.of(reachable));
    }

    private JdbcHolderLocator holders() {
        when(coordinators.participants()).thenReturn(participants);
        return new JdbcHolderLocator(BANK, () -> dataSources, () -> coordinators);
    }

    private void givenRegistered(String instance, String url) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("i-3", "http://other");
        all.put(instance, url);

        when(participants.instances(any(), any())).thenReturn(all);
    }

    @Test
    void instanceUrlIsTheRegisteredUrlWithoutItsSuffix() {
        givenRegistered("i-2", "http://bank-2:8080/concordat");
        assertThat(holders.findRemoteHolder(ID)).contains(new Holder("i-2", URI.create("http://bank-2:8080")));
    }

    @Test
    void urlOfAnotherFormIsUsedUnchanged() {
        givenRegistered("i-2", "http://bank-2:8080/elsewhere");
        assertThat(holders.findRemoteHolder(ID))
                .contains(new Holder("i-2", URI.create("http://bank-2:8080/elsewhere")));
    }

    @Test
    void unknownInstanceOrMalformedUrlYieldsNoUrl() {
        assertThat(holders.findRemoteHolder(ID)).contains(new Holder("i-2", null));
        givenRegistered("i-2", "no address");
        assertThat(holders.findRemoteHolder(ID)).contains(new Holder("i-2", null));
    }

    @Test
    void triesTheLastWorkingUrlOfAnInstanceFirst() {
        Holder reached = new Holder("i-2", URI.create("http://bank-2"));

        holders.markReachable(reached);

        givenRegistered("i-2", "http://moved");
        assertThat(holders.findRemoteHolder(ID)).contains(reached);
    }

    @Test
    void transactionWithoutAMarkedSessionHasNoHolder() {
        when(resource.findRemoteHolder(ID)).thenReturn(Optional.empty());

        assertThat(holders.findRemoteHolder(ID)).isEmpty();
    }

    @Test
    void transactionHeldInAnyOwnDatabaseIsLocal() {
        assertThat(holders.isHeldLocally(ID)).isFalse();
        when(held.holds(ID)).thenReturn(true);
        assertThat(holders.isHeldLocally(ID)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "'', true, false",
        "bank-eu/i-2, true, false",
        "bank/i-1, false, false",
        "'', false, true",
        "bank/i-2, true, true",
        "bank/i-1 bank/i-2, true, true"
    })
    void queriesTheDatabaseOnlyIfTheListAdmitsAnotherHolder(String entries, boolean serial, boolean queries) {
        TransactionHeader call =
                new TransactionHeader(ID, Duration.ofSeconds(1), new BranchId("2")).withPrepare(PrepareMode.ON_REQUEST);
        HolderList list = new HolderList(List.of(entries.split(" ", -1)), serial);

        assertThat(holders.findOtherHolder(call, new CallParameters(true, null, list, null))
                        .isPresent())
                .isEqualTo(queries);
        verify(resource, times(queries ? 1 : 0)).findRemoteHolder(ID);
    }

    @Test
    void listedHolderIsTheOnlyOtherInstanceOfThisParticipant() {
        givenRegistered("i-2", "http://bank-2/concordat");

        assertThat(holders.findListedHolder(new HolderList(List.of("stock/i-3", "bank/i-2"), false)))
                .contains(new Holder("i-2", URI.create("http://bank-2")));
        assertThat(holders.findListedHolder(new HolderList(List.of("bank/i-1"), true)))
                .isEmpty();
        assertThat(holders.findListedHolder(new HolderList(List.of("bank/i-2", "bank/i-3"), true)))
                .isEmpty();
        verify(resource, never()).findRemoteHolder(ID);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unreachableDatabaseFailsOnlyCallsWhoseEarlierWorkItMayHold(boolean known) {
        JdbcResource down = mock();
        ParticipatingDatabase database = mock();
        when(database.resource()).thenReturn(down);
        when(database.hasFailedScan()).thenReturn(known);
        when(down.held()).thenReturn(held);
        when(down.findRemoteHolder(ID)).thenThrow(new CannotGetJdbcConnectionException("down"));
        List<DatabaseEntry> both =
                List.of(new DatabaseEntry(mock(), database, mock(DatabaseChecker.class), mock()), reachable);
        when(dataSources.entries()).thenReturn(both);
        TransactionHeader call =
                new TransactionHeader(ID, Duration.ofSeconds(1), new BranchId("2")).withPrepare(PrepareMode.ON_REQUEST);
        CallParameters first = new CallParameters(true, null, new HolderList(List.of("shop/i-3"), false), null);
        CallParameters later = new CallParameters(true, null, new HolderList(List.of("bank/i-2"), false), null);

        assertThat(holders.findOtherHolder(call, later)).contains(new Holder("i-2", null));
        when(resource.findRemoteHolder(ID)).thenReturn(Optional.empty());
        assertThat(holders.findOtherHolder(call, first)).isEmpty();

        verify(down, times(known ? 0 : 2)).findRemoteHolder(ID);
        assertThatThrownBy(() -> holders.findOtherHolder(call, later)).hasMessage("down");
        assertThatThrownBy(() -> holders.findRemoteHolder(ID)).hasMessage("down");
    }
}

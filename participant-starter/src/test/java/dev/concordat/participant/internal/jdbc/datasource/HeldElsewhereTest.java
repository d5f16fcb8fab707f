package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.client.CoordinatorClient;
import dev.concordat.participant.internal.jdbc.HeldTransactions;
import dev.concordat.participant.internal.jdbc.JdbcResource;
import dev.concordat.participant.internal.jdbc.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseChecker;
import dev.concordat.participant.internal.web.Holders.Holder;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests locating the instance that holds a transaction. Database sessions name the instance, and the coordinators know
 * its URL.
 */
class HeldElsewhereTest {

    private static final TransactionId ID = TransactionId.of(1, new byte[TransactionId.RANDOM_BYTES]);
    private static final ParticipantName BANK = new ParticipantName("bank");

    private final JdbcResource resource = mock();
    private final HeldTransactions held = mock();
    private final DataSourceRegistry arrivals = mock();
    private final CoordinatorClient coordinators = mock();
    private final HeldElsewhere holders = holders(PrepareMode.ON_REQUEST);

    HeldElsewhereTest() {
        ParticipatingDatabase database = mock();
        when(database.resource()).thenReturn(resource);
        when(resource.held()).thenReturn(held);
        when(resource.holderElsewhere(ID)).thenReturn(Optional.of("i-2"));
        when(arrivals.members()).thenReturn(List.of(new Member(mock(), database, mock(DatabaseChecker.class))));
    }

    private HeldElsewhere holders(PrepareMode prepare) {
        return new HeldElsewhere(BANK, prepare, () -> arrivals, () -> coordinators);
    }

    private void isRegistered(String instance, String url) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("i-3", "http://other");
        all.put(instance, url);
        when(coordinators.instances(any(), any())).thenReturn(all);
    }

    @Test
    void instanceUrlIsTheCallbackUrlWithoutItsPath() {
        isRegistered("i-2", "http://bank-2:8080/concordat");
        assertThat(holders.elsewhere(ID)).contains(new Holder("i-2", URI.create("http://bank-2:8080")));
    }

    @Test
    void urlOfAnotherFormIsUsedUnchanged() {
        isRegistered("i-2", "http://bank-2:8080/elsewhere");
        assertThat(holders.elsewhere(ID)).contains(new Holder("i-2", URI.create("http://bank-2:8080/elsewhere")));
    }

    @Test
    void unknownInstanceOrMalformedUrlYieldsNoUrl() {
        assertThat(holders.elsewhere(ID)).contains(new Holder("i-2", null));
        isRegistered("i-2", "no address");
        assertThat(holders.elsewhere(ID)).contains(new Holder("i-2", null));
    }

    @Test
    void triesTheLastWorkingUrlOfAnInstanceFirst() {
        Holder reached = new Holder("i-2", URI.create("http://bank-2"));

        holders.isReached(reached);

        isRegistered("i-2", "http://moved");
        assertThat(holders.elsewhere(ID)).contains(reached);
    }

    @Test
    void transactionWithoutAMarkedSessionHasNoHolder() {
        when(resource.holderElsewhere(ID)).thenReturn(Optional.empty());

        assertThat(holders.elsewhere(ID)).isEmpty();
    }

    @Test
    void transactionHeldInAnyOwnDatabaseIsLocal() {
        assertThat(holders.isHere(ID)).isFalse();
        when(held.holds(ID)).thenReturn(true);
        assertThat(holders.isHere(ID)).isTrue();
    }

    @Test
    void onlyOnRequestModeHoldsWithoutTheCallersRequest() {
        assertThat(holders.mayHold()).isTrue();
        assertThat(holders(PrepareMode.ON_RETURN).mayHold()).isFalse();
    }
}

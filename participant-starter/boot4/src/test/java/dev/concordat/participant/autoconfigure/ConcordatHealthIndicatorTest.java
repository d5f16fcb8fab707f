package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.database.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.datasource.BranchAdmission;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.DatabaseEntry;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import dev.concordat.participant.internal.jdbc.watch.SessionWatch;
import dev.concordat.participant.internal.recovery.Diagnosis;
import dev.concordat.participant.internal.spring.boot.ConcordatHealthIndicator;
import dev.concordat.participant.internal.spring.health.ParticipantHealth;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Tests the health indicator. A database problem makes this instance unhealthy; waiting branches do not. */
class ConcordatHealthIndicatorTest {

    private final BranchAdmission admission = mock();
    private final DatabaseEntry orders = member("orders");
    private final DatabaseEntry stock = member("stock");

    private static DatabaseEntry member(String source) {
        ParticipatingDatabase database = mock();
        SessionWatch watch = mock();
        when(database.watch()).thenReturn(watch);
        when(database.source()).thenReturn(source);
        return new DatabaseEntry(mock(), database, mock(), mock());
    }

    private static DatabaseStatus vitals(int slots) {
        return new DatabaseStatus(
                slots,
                List.of("a", "b"),
                slots > 0
                        ? List.of()
                        : List.of(new Diagnosis(
                                "max_prepared_transactions is 0, so PostgreSQL cannot prepare any transaction", "")),
                77);
    }

    private Health health(DatabaseEntry... members) {
        DataSourceRegistry registry = mock();
        when(registry.admission()).thenReturn(admission);
        when(registry.entries()).thenReturn(List.of(members));
        return Objects.requireNonNull(
                new ConcordatHealthIndicator(new ParticipantHealth(registry, () -> null, Map::of, Map::of))
                        .health(true));
    }

    @Test
    void waitingBranchesAreShownWithoutAffectingTheStatus() {
        when(admission.check(orders)).thenReturn(vitals(10));
        when(admission.admits(orders)).thenReturn(true);

        Health health = health(orders);

        assertThat(health.getStatus()).isEqualTo(Status.UP);
        assertThat(health.getDetails())
                .isEqualTo(Map.of(
                        "maxPreparedTransactions",
                        10,
                        "prepared",
                        2,
                        "oldestInDoubtSeconds",
                        77L,
                        "admitsBranches",
                        true));
    }

    @Test
    void reportsBranchesThatThisServiceMayNotFinish() {
        when(admission.check(orders)).thenReturn(vitals(10));
        when(orders.database().mayHavePreparedBranches()).thenReturn(true);
        when(orders.database().unfinishable()).thenReturn(List.of("gid: prepared, owner x"));

        assertThat(health(orders).getDetails()).containsEntry("unfinishable", List.of("gid: prepared, owner x"));
    }

    @Test
    void showsEachDatabaseAndIsDownIfAnyIsUnfit() {
        when(admission.check(orders)).thenReturn(vitals(10));
        when(admission.check(stock)).thenReturn(vitals(0));

        Health health = health(orders, stock);

        assertThat(health.getStatus()).isEqualTo(Status.DOWN);
        assertThat(health.getDetails()).containsOnlyKeys("orders", "stock", "findings");
        assertThat(health.getDetails().get("findings")).asString().contains("max_prepared_transactions");
    }

    @Test
    void reportsADatabaseThatCannotBeChecked() {
        when(admission.check(orders)).thenThrow(new IllegalStateException("gone"));

        Health health = health(orders);

        assertThat(health.getStatus()).isEqualTo(Status.DOWN);
        assertThat(health.getDetails().get("findings")).asString().contains("'orders'", "gone");
    }
}

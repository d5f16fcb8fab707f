package dev.concordat.participant.internal.jdbc.datasource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class SlotCapacityTest {

    private final SlotCapacity capacity = new SlotCapacity(2);

    private static DatabaseEntry pool(String name, int size, int slots, long serverStart) {
        ConnectionMetadata metadata = mock();
        when(metadata.database()).thenReturn(new DatabaseIdentity("server", name.hashCode(), serverStart));
        DatabaseEntry entry = mock(RETURNS_DEEP_STUBS);
        when(entry.source()).thenReturn(name);
        when(entry.connections().applicationPoolSize()).thenReturn(size);
        when(entry.checker().lastStatus()).thenReturn(new DatabaseStatus(slots, List.of(), List.of(), 0));
        when(entry.database().metadata()).thenReturn(Optional.of(metadata));
        return entry;
    }

    @Test
    void addsUpThePoolsOfOneServerAndWarnsOnce(CapturedOutput output) {
        List<DatabaseEntry> pools = List.of(pool("a", 10, 15, 1), pool("b", 10, 15, 1));

        capacity.check(pools);
        capacity.check(pools);

        assertThat(output.getOut()).containsOnlyOnce("dataSources=a, b, max_prepared_transactions=15, connections=20");
    }

    @Test
    void countsACloneAsAServerOfItsOwn(CapturedOutput output) {
        capacity.check(List.of(pool("a", 10, 15, 1), pool("b", 10, 15, 2)));

        assertThat(output.getOut()).doesNotContain("max_prepared_transactions");
    }

    @Test
    void warnsOnceThatAServerWithoutSlotsServesOnlyTcc(CapturedOutput output) {
        capacity.check(List.of(pool("a", 10, 0, 1)));
        capacity.check(List.of(pool("a", 10, 0, 1)));

        assertThat(output.getOut()).containsOnlyOnce("max_prepared_transactions is 0, so only @TccBranch methods");
    }

    @Test
    void warnsWhenTheReserveTakesEverySlot(CapturedOutput output) {
        capacity.check(List.of(pool("a", 2, 2, 1)));

        assertThat(output.getOut()).contains("max_prepared_transactions=2, connections=2, neededByThisInstance=4");
    }
}

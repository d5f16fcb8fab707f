package dev.concordat.sample.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FindingsTest {

    private static final List<String> NONE = List.of();
    private static final Set<String> TWO = Set.of("T1", "T2");

    @Test
    void consistentDatabasesYieldNoComplaint() {
        assertThat(new Findings(10, 10, NONE, NONE, NONE, TWO, TWO).violations())
                .isEmpty();
    }

    @Test
    void reportsEachKindOfInconsistencySeparately() {
        assertThat(new Findings(11, 10, NONE, NONE, NONE, TWO, TWO).violations())
                .singleElement()
                .asString()
                .contains("11 cents, not 10");
        assertThat(new Findings(10, 10, List.of("g"), NONE, NONE, TWO, TWO).violations())
                .singleElement()
                .asString()
                .contains("left prepared");
        assertThat(new Findings(10, 10, NONE, List.of("T1"), NONE, TWO, TWO).violations())
                .singleElement()
                .asString()
                .contains("in part: [T1]");
        assertThat(new Findings(10, 10, NONE, NONE, List.of("bank_a/1"), TWO, TWO).violations())
                .singleElement()
                .asString()
                .contains("bank_a/1");
        assertThat(new Findings(10, 10, NONE, NONE, NONE, TWO, Set.of("T1")).violations())
                .singleElement()
                .asString()
                .contains("recorded different transactions");
    }

    @Test
    void excludedTransactionsNeedNoTransferRecord() {
        Findings found = new Findings(10, 10, NONE, NONE, NONE, TWO, Set.of("T1"));

        assertThat(found.without(Set.of("T2")).violations()).isEmpty();
    }
}

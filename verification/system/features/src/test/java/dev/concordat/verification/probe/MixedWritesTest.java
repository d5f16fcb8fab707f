package dev.concordat.verification.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MixedWritesTest {

    private static final Place PLACE = new Place(Service.SHOP, Store.DEFAULT);

    @Test
    void confirmedBranchCountsAsOneRow() {
        assertThat(MixedWrites.settled(rows("try confirm"))).isEqualTo(Map.of("m", List.of(PLACE)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"try cancel", "try refund", "refund"})
    void cancelledBranchCountsAsNoRow(String effects) {
        assertThat(MixedWrites.settled(rows(effects))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"try", "confirm", "cancel", "try confirm cancel", "try confirm confirm", "try try cancel"})
    void missingOrRepeatedEffectsStayForTheOracle(String effects) {
        assertThat(MixedWrites.settled(rows(effects))).isEqualTo(rows(effects));
    }

    private static Map<String, List<Place>> rows(String effects) {
        return Stream.of(effects.split(" ", -1))
                .collect(Collectors.groupingBy(
                        effect -> "m " + effect, Collectors.mapping(effect -> PLACE, Collectors.toList())));
    }
}

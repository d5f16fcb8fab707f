package dev.concordat.verification.services.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Plan.Ending;
import dev.concordat.verification.services.plan.Plan.Feature;
import dev.concordat.verification.services.plan.Plan.Threading;
import dev.concordat.verification.services.plan.Plan.ValueKind;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Service.Setting;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PairwiseTest {

    @Test
    void fixedSuitesCoverEveryPossiblePairAndEachFeatureAlone() {
        List<List<?>> dimensions = new ArrayList<>();
        Stream.of(
                        Server.class,
                        Pool.class,
                        JdbcProxy.class,
                        Access.class,
                        Threading.class,
                        ValueKind.class,
                        Ending.class)
                .forEach(type -> dimensions.add(List.of(type.getEnumConstants())));
        dimensions.add(List.of(Client.ofPlans()));
        for (Setting setting : Setting.independent()) {
            dimensions.add(List.of(Map.entry(setting, true), Map.entry(setting, false)));
        }
        Set<Set<Object>> missing = new HashSet<>();
        for (Feature feature : Feature.values()) {
            dimensions.add(List.of(feature));
            missing.add(Set.of(feature));
        }
        for (int i = 0; i < dimensions.size(); i++) {
            for (Object value : dimensions.get(i)) {
                dimensions.subList(0, i).forEach(others -> others.forEach(other -> missing.add(Set.of(value, other))));
            }
        }

        Pairwise.suites().forEach(suite -> missing.removeAll(Pairwise.pairs(suite)));

        assertThat(missing)
                .isEqualTo(Set.of(
                        Set.of(Feature.CONSISTENT_READ, Map.entry(Setting.SNAPSHOTS, false)),
                        Set.of(Feature.ONE_PHASE, Map.entry(Setting.ONE_PHASE_COMMIT, false))));
    }

    @Test
    void seedDeterminesTheSuite() {
        Suite first = Generator.suite(7);

        assertThat(Generator.suite(7)).isEqualTo(first);
        assertThat(Generator.suite(8).plans()).isNotEqualTo(first.plans());
    }
}

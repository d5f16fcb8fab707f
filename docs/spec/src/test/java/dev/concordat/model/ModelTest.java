package dev.concordat.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the protocol model satisfies every property, and that no property holds vacuously. The runs are
 * sequential, which leaves a core to the modules that are built concurrently.
 */
@Tag("randomized")
@Tag("slow")
class ModelTest {

    /** Actions that only broken rules enable; they are not part of the protocol. */
    private static final Set<String> ONLY_BROKEN = Set.of("HeuristicRollback", "Disconnect");

    private static final Map<BaselineConfiguration, SearchResult> RESULTS = new EnumMap<>(BaselineConfiguration.class);

    @ParameterizedTest
    @EnumSource(names = {"ALONE", "HELD_ENDS"})
    void smallConfigurationSatisfiesItsProperties(BaselineConfiguration baselineConfiguration) throws Exception {
        assertSatisfied(baselineConfiguration);
    }

    /** Together with the small configurations, these check every property. */
    @ParameterizedTest
    @EnumSource(names = {"CARRIED", "HELD", "LIVE", "DECIDED"})
    void mediumConfigurationSatisfiesItsProperties(BaselineConfiguration baselineConfiguration) throws Exception {
        assertSatisfied(baselineConfiguration);
    }

    @Tag("campaign")
    @ParameterizedTest
    @MethodSource("largeConfigurations")
    void largeConfigurationSatisfiesItsProperties(BaselineConfiguration baselineConfiguration) throws Exception {
        assertSatisfied(baselineConfiguration);
    }

    static Stream<BaselineConfiguration> largeConfigurations() {
        Set<String> smaller = Set.of("ALONE", "HELD_ENDS", "CARRIED", "HELD", "LIVE", "DECIDED");
        return Stream.of(BaselineConfiguration.values())
                .filter(each ->
                        !smaller.contains(each.name()) && (!each.isLong() || Integer.getInteger("test.factor", 1) > 1));
    }

    private static void assertSatisfied(BaselineConfiguration baselineConfiguration) throws Exception {
        SearchResult result = result(baselineConfiguration);

        assertThat(result.violated()).as(result.output()).isNull();
        assertThat(result.isComplete()).as(result.output()).isTrue();
        assertThat(result.left()).isZero();
        assertThat(result.distinct()).isGreaterThanOrEqualTo(baselineConfiguration.minStates());
    }

    @Test
    void everyProtocolActionIsTakenInSomeRun() throws Exception {
        Map<String, Long> taken = new HashMap<>();
        for (BaselineConfiguration baselineConfiguration : BaselineConfiguration.values()) {
            if (baselineConfiguration.countsActions()) {
                result(baselineConfiguration).taken().forEach((action, times) -> taken.merge(action, times, Long::sum));
            }
        }
        Set<String> never = new TreeSet<>(ModuleText.actions());
        never.removeIf(action -> taken.getOrDefault(action, 0L) > 0);

        assertThat(never).isEqualTo(ONLY_BROKEN);
    }

    @ParameterizedTest
    @EnumSource(ModelMutant.class)
    @Tag("campaign")
    void aBrokenRuleViolatesItsProperty(ModelMutant rule) throws Exception {
        SearchResult result = Tlc.check(rule.configuration(), false);
        report(rule.name(), result);

        assertThat(result.violated())
                .as(result.output())
                .isEqualTo(rule.violated().name());
    }

    @Test
    void everyPropertyIsViolatedByABrokenRule() {
        Set<Property> violated =
                Arrays.stream(ModelMutant.values()).map(ModelMutant::violated).collect(Collectors.toSet());

        assertThat(Property.values())
                .filteredOn(property -> property != Property.TypeOK)
                .allMatch(violated::contains);
    }

    @Test
    void brokenRulesMatchThoseDeclaredInTheModule() throws IOException {
        Set<String> broken = Arrays.stream(ModelMutant.values())
                .map(ModelMutant::text)
                .filter(text -> !text.equals(Configuration.NONE))
                .collect(Collectors.toSet());

        assertThat(broken).isEqualTo(ModuleText.rules());
    }

    private static SearchResult result(BaselineConfiguration baselineConfiguration)
            throws IOException, InterruptedException {
        SearchResult known = RESULTS.get(baselineConfiguration);
        if (known != null) {
            return known;
        }
        SearchResult result = Tlc.check(baselineConfiguration.configuration(), baselineConfiguration.countsActions());
        report(baselineConfiguration.name(), result);
        RESULTS.put(baselineConfiguration, result);
        return result;
    }

    private static void report(String name, SearchResult result) {
        System.out.println(name + ": " + result.distinct() + " distinct states, depth " + result.depth() + ", "
                + (result.violated() == null ? "no violation" : result.violated() + " violated"));
    }
}

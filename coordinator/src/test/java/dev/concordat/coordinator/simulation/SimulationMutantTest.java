package dev.concordat.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.PropertyViolation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the simulation detects every mutation, because otherwise it would prove nothing. A mutation must be
 * detected by the property that it violates. Detection by other properties does not count, and any other exception
 * fails the test.
 *
 * <p>Each mutation runs at the seed listed in simulation-mutants.txt. If it is not detected there, the test
 * searches from seed 0 and fails with the row to write, because searching in every build would take minutes. {@code
 * -Dsimulation.search=true} and a {@code test.factor} above 1 search for all mutations.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("randomized")
class SimulationMutantTest {

    private static final int MAX_SEEDS = 100_000;
    private static final Path DOCUMENT = Path.of("src/test/resources/simulation-mutants.txt");
    private static final Pattern ROW = Pattern.compile("\\| `([A-Z_]+)` \\| (\\d+) \\| (.+) \\|");

    private static final Map<String, Row> TABLE = table();
    private static final boolean SEARCH =
            Boolean.getBoolean("simulation.search") || Integer.getInteger("test.factor", 1) > 1;

    private record Row(int seed, String detectedBy) {}

    private static Map<String, Row> table() {
        Map<String, Row> table = new TreeMap<>();
        try {
            Files.readAllLines(DOCUMENT).forEach(line -> {
                Matcher row = ROW.matcher(line);
                if (row.matches()) {
                    table.put(row.group(1), new Row(Integer.parseInt(row.group(2)), row.group(3)));
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return table;
    }

    @ParameterizedTest
    @Execution(ExecutionMode.SAME_THREAD)
    @EnumSource(Mutation.class)
    void simulationDetectsTheMutation(Mutation mutation) {
        Map<String, Integer> others = new TreeMap<>();
        Row row = TABLE.get(mutation.name());
        if (!SEARCH && row != null && isDetected(mutation, row.seed(), others)) {
            return;
        }

        Integer detected = search(mutation, others);
        String found = "| `" + mutation + "` | " + detected + " | " + mutation.detectedBy() + " |";
        System.out.println(found + (others.isEmpty() ? "" : " noticed before by " + others));

        assertThat(detected)
                .as(mutation + " survives " + MAX_SEEDS + " seeds, but for " + others)
                .isNotNull();
        assertThat(SEARCH).as("simulation-mutants.txt is out of date: " + found).isTrue();
    }

    @Test
    void documentedSeedsAreWithinTheSearchRange() {
        assertThat(TABLE.values()).allMatch(row -> row.seed() < MAX_SEEDS);
    }

    @Test
    void tableNamesThePropertyThatDetectsEachMutation() {
        Map<String, String> table = new TreeMap<>();
        TABLE.forEach((mutation, row) -> table.put(mutation, row.detectedBy()));
        Map<String, String> pinned = new TreeMap<>();
        for (Mutation mutation : Mutation.values()) {
            pinned.put(mutation.name(), mutation.detectedBy());
        }

        assertThat(table).isEqualTo(pinned);
    }

    private static @Nullable Integer search(Mutation mutation, Map<String, Integer> others) {
        for (int seed = 0; seed < MAX_SEEDS; seed++) {
            if (isDetected(mutation, seed, others)) {
                return seed;
            }
        }
        return null;
    }

    private static boolean isDetected(Mutation mutation, int seed, Map<String, Integer> others) {
        try {
            Simulation.run(seed, mutation, new Coverage());
            return false;
        } catch (PropertyViolation violation) {
            boolean pinned = violation.property().equals(mutation.detectedBy());
            if (!pinned) {
                others.putIfAbsent(violation.property(), seed);
            }
            return pinned;
        }
    }
}

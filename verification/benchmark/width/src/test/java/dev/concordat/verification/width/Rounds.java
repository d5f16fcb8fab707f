package dev.concordat.verification.width;

import dev.concordat.verification.width.Subject.Cost;
import dev.concordat.verification.width.app.Case;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Measures a case in short rounds. Each round has both JVMs and all sizes, so a drift of the machine's speed has little
 * effect on its ratios.
 */
record Rounds(Subject starter, Subject control, double scale) {

    private static final Duration SLICE = Duration.ofMillis(40);
    private static final Duration WARM_UP_SLICE = Duration.ofMillis(200);
    private static final int ROUNDS = 3;

    /** The costs at one size. */
    private record Pair(int size, Cost starter, Cost control) {

        double ratio() {
            return starter.cpuMicros() / control.cpuMicros();
        }

        double perUnit() {
            return starter.cpuMicros() / size;
        }
    }

    private record Round(Pair usual, Pair larger, Pair largest) {}

    /** Checks that the case works, which also loads its classes. */
    void check(Case row) {
        starter.prove(row);
        pair(row, row.size(), true, Duration.ZERO);
    }

    /** Runs the case in both JVMs. One compiles while the other runs. */
    void warmUp(Case row) {
        Duration time = Duration.ofMillis((long) (WARM_UP_SLICE.toMillis() * row.weight() * scale));
        starter.run(row, row.size(), 1, time);
        control.run(row, row.size(), 1, time);
    }

    Row measure(Case row) {
        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < Math.max(1, ROUNDS * row.weight() * scale); i++) {
            boolean starterFirst = i % 2 == 0;
            // The first operations validate idle connections and refill the CPU's caches.
            pair(row, row.size(), starterFirst, Duration.ZERO);
            rounds.add(new Round(
                    pair(row, row.size(), starterFirst, SLICE),
                    pair(row, 10 * row.size(), starterFirst, SLICE),
                    pair(row, row.largest(), starterFirst, SLICE)));
        }
        return new Row(
                row.label(),
                Row.format("%,.0f", median(rounds, round -> round.usual.starter.cpuMicros())),
                Row.format(
                        "%.2f / %.2f / %.2f",
                        median(rounds, round -> round.usual.ratio()),
                        median(rounds, round -> round.larger.ratio()),
                        median(rounds, round -> round.largest.ratio())),
                Row.format(
                        "%.2f / %.2f",
                        median(rounds, round -> round.larger.perUnit() / round.usual.perUnit()),
                        median(rounds, round -> round.largest.perUnit() / round.larger.perUnit())),
                Row.format(
                        "%,.0f (%,.0f) kB",
                        median(rounds, round -> round.usual.starter.kilobytes()),
                        median(rounds, round -> round.usual.control.kilobytes())),
                Row.format(
                        "%.0f (%.0f)",
                        least(rounds, round -> round.usual.starter.roundTrips()),
                        least(rounds, round -> round.usual.control.roundTrips())));
    }

    private Pair pair(Case row, int size, boolean starterFirst, Duration time) {
        Cost first = (starterFirst ? starter : control).run(row, size, 1, time);
        Cost second = (starterFirst ? control : starter).run(row, size, 1, time);
        return starterFirst ? new Pair(size, first, second) : new Pair(size, second, first);
    }

    private static double median(List<Round> rounds, ToDoubleFunction<Round> value) {
        return Row.median(rounds.stream().mapToDouble(value));
    }

    /** Background scans only add round trips. */
    private static double least(List<Round> rounds, ToDoubleFunction<Round> value) {
        return rounds.stream().mapToDouble(value).min().orElseThrow();
    }
}

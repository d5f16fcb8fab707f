package dev.concordat.verification.benchmark.step;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.options.CommandLineOptions;

/** Runs the JMH microbenchmarks of this package. {@code -Dbenchmark.jmh} replaces the arguments. */
class StepsBenchmark {

    @Test
    void measure() throws Exception {
        String arguments = System.getProperty("benchmark.jmh", "Steps -f 1 -wi 3 -i 5 -w 2 -r 2 -prof gc -foe true");
        assertThat(new Runner(new CommandLineOptions(arguments.split(" +", -1))).run())
                .isNotEmpty();
    }
}

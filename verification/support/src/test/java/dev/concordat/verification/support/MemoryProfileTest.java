package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import org.junit.jupiter.api.Test;

class MemoryProfileTest {

    @Test
    void listsLargestGrowthFirstAndExcludesGarbage() throws IOException, InterruptedException {
        assumeTrue(ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-XX:+UseSerialGC"));
        MemoryProfile memory = new MemoryProfile(ProcessHandle.current());

        memory.look("before");
        lookBeside32MiB(memory);
        memory.look("after");

        assertThat(memory.markdown("a test").lines().filter(line -> line.startsWith("| of that")))
                .first()
                .isEqualTo("| of that `[F` | 0.0 | 32.0 | 0.0 |");
    }

    private static void lookBeside32MiB(MemoryProfile memory) throws IOException, InterruptedException {
        float[] held = new float[8 << 20];
        try {
            memory.look("meanwhile");
        } finally {
            Reference.reachabilityFence(held);
        }
    }
}

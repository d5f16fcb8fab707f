package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.Jcmd;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node as in a container with one CPU. {@code LargeBacklogBenchmark} measures the effect on its callers. */
@Tag("campaign")
class OneProcessorIT {

    @Test
    void longComputationLeavesACarrierThreadForOtherRequests(@TempDir Path directory) throws Exception {
        String limit = "export _JAVA_OPTIONS=-XX:ActiveProcessorCount=1;";
        try (NodeProcess node = NodeProcess.start(directory.resolve("output"), directory.resolve("data"), limit)) {
            assertThat(Jcmd.run(node.handle(), List.of("Thread.vthread_scheduler")))
                    .contains("parallelism = 2,");
        }
    }
}

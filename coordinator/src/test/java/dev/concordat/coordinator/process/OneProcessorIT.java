package dev.concordat.coordinator.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.Jcmd;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node as in a container with a limit of one processor. {@link MillionBenchmark} measures what its callers notice. */
class OneProcessorIT {

    @Test
    void oneCallThatComputesForLongLeavesACarrierToTheOthers(@TempDir Path directory) throws Exception {
        String limit = "export _JAVA_OPTIONS=-XX:ActiveProcessorCount=1;";
        try (NodeProcess node = NodeProcess.start(directory.resolve("output"), directory.resolve("data"), limit)) {
            assertThat(Jcmd.ask(node.process().toHandle(), List.of("Thread.vthread_scheduler")))
                    .contains("parallelism = 2,");
        }
    }
}

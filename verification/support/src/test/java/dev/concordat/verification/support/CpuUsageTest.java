package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class CpuUsageTest {

    @Test
    void countsCpuTimeOfExitedChildren() throws IOException {
        String script = "(i=0; while [ $i -lt 200000 ]; do i=$((i+1)); done); echo ended; read line";
        Process parent = new ProcessBuilder("sh", "-c", script).start();
        try {
            assertThat(parent.inputReader().readLine()).isEqualTo("ended");

            assertThat(CpuUsage.ofExitedChildren(parent.toHandle()))
                    .isGreaterThan(CpuUsage.of(parent.toHandle()).cpu());
        } finally {
            parent.destroyForcibly();
        }
    }
}

package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessHaltTest {

    @Test
    void interruptedThreadLeavesItsReasonBeforeTheExit(@TempDir Path directory) {
        Path file = directory.resolve(ProcessHalt.FILE);
        AtomicInteger exits = new AtomicInteger();
        ProcessHalt halt = new ProcessHalt(() -> {
            assertThat(file).content().contains("the vote cannot be written", "no space");
            exits.incrementAndGet();
        });
        halt.useDirectory(directory);

        Thread.currentThread().interrupt();
        try {
            halt.halt("the vote cannot be written", new IOException("no space"));
        } finally {
            Thread.interrupted();
        }

        assertThat(exits).hasValue(1);
        halt.useDirectory(directory);
        assertThat(file).as("after the next start has reported it").doesNotExist();
    }

    @Test
    void exitsEvenIfTheFileCannotBeWritten(@TempDir Path directory) {
        AtomicInteger exits = new AtomicInteger();
        ProcessHalt halt = new ProcessHalt(exits::incrementAndGet);
        halt.useDirectory(directory.resolve("gone"));

        halt.halt("the disk is gone", null);

        assertThat(exits).hasValue(1);
    }
}

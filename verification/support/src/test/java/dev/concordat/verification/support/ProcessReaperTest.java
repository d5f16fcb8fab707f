package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessReaperTest {

    @Test
    void closingKillsRegisteredProcessesAndDeletesTheDirectory(@TempDir Path parent) throws IOException {
        Path directory = Files.createDirectory(parent.resolve("data"));
        Files.writeString(directory.resolve("file"), "x");
        ProcessReaper reaper = ProcessReaper.start(directory);
        Process held = new ProcessBuilder("sleep", "300").start();
        reaper.register(held);

        reaper.close();

        await().atMost(Duration.ofSeconds(5)).until(() -> !held.isAlive());
        assertThat(directory).doesNotExist();
    }

    @Test
    void killingTheOwningJvmKillsRegisteredProcesses() throws IOException {
        Process holder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        LeashHolder.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var output = holder.inputReader();
        ProcessHandle held = ProcessHandle.of(Long.parseLong(output.readLine())).orElseThrow();
        Path directory = Path.of(output.readLine());

        holder.destroyForcibly();

        await().atMost(Duration.ofSeconds(5)).until(() -> !held.isAlive());
        await().atMost(Duration.ofSeconds(5)).until(() -> !Files.exists(directory));
    }
}

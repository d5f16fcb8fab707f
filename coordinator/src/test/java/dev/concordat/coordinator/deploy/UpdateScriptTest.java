package dev.concordat.coordinator.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the update script with a fake kubectl that stores its pods in a file. */
@DisabledOnOs(OS.WINDOWS)
class UpdateScriptTest {

    private static final String KUBECTL = """
            #!/usr/bin/env bash
            cd "$(dirname "$0")"
            [ "$1 $2" = '--namespace shop' ] || exit 9
            case "$3 $4" in
              'get statefulset') echo -n 3,2,2,new ;;
              'get pods') cat pods ;;
              'delete pod') echo "$5" >>deleted; sed "s/^$5,.*/$5,new,$REPLACEMENT_READY,/" pods >next; mv next pods ;;
            esac
            """;

    @TempDir
    private Path directory;

    private record Result(int exitCode, List<String> deleted) {}

    @Test
    void kubernetesReplacesNoPodOnItsOwn() {
        assertThat(Path.of("deploy", "kubernetes", "coordinators.yaml"))
                .content()
                .containsPattern("\n  updateStrategy:\\s+type: OnDelete");
    }

    @Test
    void replacesAllPodsOfAHealthyCluster() throws Exception {
        assertThat(update("True", "c-0,old,True,", "c-1,old,True,", "c-2,old,True,"))
                .isEqualTo(new Result(0, List.of("c-2", "c-1", "c-0")));
    }

    @Test
    void beginsWithThePodThatIsNotReady() throws Exception {
        assertThat(update("True", "c-0,old,False,", "c-1,old,True,", "c-2,old,True,"))
                .isEqualTo(new Result(0, List.of("c-0", "c-2", "c-1")));
    }

    @Test
    void stopsWhenAReplacementDoesNotBecomeReady() throws Exception {
        assertThat(update("False", "c-0,old,True,", "c-1,old,True,", "c-2,old,True,"))
                .isEqualTo(new Result(1, List.of("c-2")));
    }

    @Test
    void takesNoSecondPodWhileOneIsMissingOrTerminating() throws Exception {
        assertThat(update("True", "c-1,old,True,", "c-2,old,True,")).isEqualTo(new Result(1, List.of()));
        assertThat(update("True", "c-0,old,True,2026-01-01T00:00:00Z", "c-1,old,True,", "c-2,old,True,"))
                .isEqualTo(new Result(1, List.of()));
    }

    private Result update(String replacementReady, String... pods) throws IOException, InterruptedException {
        assertThat(Files.writeString(directory.resolve("kubectl"), KUBECTL)
                        .toFile()
                        .setExecutable(true))
                .isTrue();
        Files.write(directory.resolve("pods"), List.of(pods));
        Path deleted = Files.writeString(directory.resolve("deleted"), "");
        ProcessBuilder script = new ProcessBuilder("bash", "deploy/kubernetes/update.sh", "--namespace", "shop")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        script.environment().put("PATH", directory + File.pathSeparator + System.getenv("PATH"));
        script.environment().put("KUBECONFIG", directory.resolve("none").toString());
        script.environment().put("REPLACEMENT_READY", replacementReady);
        script.environment().put("TIMEOUT", "0");
        Process process = script.start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
            return new Result(process.exitValue(), Files.readAllLines(deleted));
        } finally {
            process.destroyForcibly();
        }
    }
}

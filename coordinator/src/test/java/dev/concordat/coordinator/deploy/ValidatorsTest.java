package dev.concordat.coordinator.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Validates the deployment files with the tools that would run them, if those are installed. */
class ValidatorsTest {

    private static final Path ROOT = Path.of("..");
    private static final Pattern OVERLAY = Pattern.compile("```yaml\n(resources: .*?)```", Pattern.DOTALL);

    private static Validator here(String name) {
        Optional<Validator> found = Validator.find(name);
        assumeTrue(found.isPresent(), name + " is not on the PATH");
        return found.orElseThrow();
    }

    @Test
    void composeReadsItsFile(@TempDir Path variables) throws IOException, InterruptedException {
        Path secret = variables.resolve(".env");
        Process creation = new ProcessBuilder(ROOT.resolve("sample-bank/compose/create-env")
                        .toAbsolutePath()
                        .toString())
                .directory(variables.toFile())
                .start();
        assertThat(creation.waitFor()).isZero();
        assertThat(here("docker-compose")
                        .accepts(
                                ROOT,
                                "--env-file",
                                secret.toString(),
                                "--file",
                                "docker-compose.yml",
                                "config",
                                "--services"))
                .contains("history", "grafana");
    }

    /** Includes the files of the base directory, laid out as a user would have them. */
    @Test
    void kustomizeBuildsTheOverlayFromTheGuide(@TempDir Path copy) throws IOException, InterruptedException {
        Validator kubectl = here("kubectl");
        Path base = Files.createDirectories(copy.resolve("coordinator/deploy/kubernetes"));
        try (Stream<Path> files = Files.list(Path.of("deploy", "kubernetes"))) {
            for (Path file : files.toList()) {
                Files.copy(file, base.resolve(file.getFileName()));
            }
        }
        Matcher guide = OVERLAY.matcher(Files.readString(ROOT.resolve("docs/operating/deployment.md")));
        assertThat(guide.find()).isTrue();
        Path overlay = Files.createDirectories(copy.resolve("overlay"));
        Files.writeString(overlay.resolve("kustomization.yaml"), guide.group(1));
        for (String secret : List.of("tokens", "tokens.env")) {
            Files.copy(base.resolve(secret), overlay.resolve(secret));
        }

        assertThat(kubectl.accepts(overlay, "kustomize", "."))
                .contains("image: registry.example/concordat-coordinator:0.13.0", "http://orders.shop:8080");
    }
}

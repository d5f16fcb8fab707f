package dev.concordat.verification.restcaller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A built copy of an example. Without Node.js and npm the test is skipped, or fails if the environment has {@code CI_NODE=required}. */
record NpmProject(Path directory) {

    private static final Path DOCS = Path.of(System.getProperty("test.repository", "../../.."), "docs");

    record Result(int code, String output) {}

    /** Builds a folder of {@code docs/examples} in an empty directory. A type error fails the build. */
    static NpmProject build(String name, Path copy) throws IOException, InterruptedException {
        assumeTrue(
                "required".equals(System.getenv("CI_NODE")) || (isInstalled("node") && isInstalled("npm")),
                "needs node and npm on the PATH");
        NpmProject project = new NpmProject(copy.resolve("examples/" + name));
        copySources(DOCS.resolve("api"), copy.resolve("api"));
        copySources(DOCS.resolve("examples/" + name), project.directory);
        assertThat(project.directory.resolve("package-lock.json"))
                .content()
                .as("the lock file must work with any registry")
                .doesNotContain("\"resolved\"");
        project.succeed("npm", "ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund");
        project.succeed("npm", "run", "build");
        return project;
    }

    void succeed(String... command) throws IOException, InterruptedException {
        Result result = run(command);
        assertThat(result.code()).as(result.output()).isZero();
    }

    Result run(String... command) throws IOException, InterruptedException {
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES))
                    .as("%s has ended", List.of(command))
                    .isTrue();
            return new Result(process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    private static void copySources(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                Path target = to.resolve(from.relativize(entry));
                if (!Files.isDirectory(entry)) {
                    Files.copy(entry, target);
                } else if (!entry.endsWith("node_modules") && !entry.endsWith("build")) {
                    copySources(entry, target);
                }
            }
        }
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }
}

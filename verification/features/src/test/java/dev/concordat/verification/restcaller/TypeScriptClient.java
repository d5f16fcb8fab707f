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

/**
 * The TypeScript example, compiled with the types that are generated from the API description. Without Node.js and npm the test
 * is skipped, or fails if the environment has {@code CI_NODE=required}.
 */
record TypeScriptClient(Path directory) {

    private static final Path DOCS = Path.of(System.getProperty("test.repository", "../.."), "docs");
    private static final String EXAMPLE = "examples/typescript/";

    record Result(int code, String output) {}

    /** Builds a copy in an empty directory. A type error fails the build. */
    static TypeScriptClient build(Path copy) throws IOException, InterruptedException {
        assumeTrue(
                "required".equals(System.getenv("CI_NODE")) || (isInstalled("node") && isInstalled("npm")),
                "needs node and npm on the PATH");
        for (String file : List.of(
                "api/openapi.yaml",
                EXAMPLE + "package.json",
                EXAMPLE + "package-lock.json",
                EXAMPLE + "tsconfig.json",
                EXAMPLE + "transfer.ts")) {
            Files.createDirectories(copy.resolve(file).getParent());
            Files.copy(DOCS.resolve(file), copy.resolve(file));
        }
        TypeScriptClient client = new TypeScriptClient(copy.resolve(EXAMPLE));
        client.succeed("npm", "ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund");
        client.succeed("npm", "run", "build");
        return client;
    }

    Result transfer(String coordinator, String from, String to) throws IOException, InterruptedException {
        return run("node", "build/transfer.js", coordinator, from, to, "10.00");
    }

    private void succeed(String... command) throws IOException, InterruptedException {
        Result result = run(command);
        assertThat(result.code()).as(result.output()).isZero();
    }

    private Result run(String... command) throws IOException, InterruptedException {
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

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }
}

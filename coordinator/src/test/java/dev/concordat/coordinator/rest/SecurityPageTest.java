package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.verification.support.CoordinatorNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code blocks of {@code docs/operating/security.md} verbatim, and checks their results. */
@SequentialApplicationTests
@Tag("slow")
class SecurityPageTest {

    private static final Path PAGE = Path.of("..", "docs", "operating", "security.md");
    private static final Pattern BLOCK = Pattern.compile("```\\n(.*?)```", Pattern.DOTALL);
    private static final Pattern STATUS = Pattern.compile("# (\\d{3})\\b");
    private static final String JAR = "java -jar coordinator/target/concordat-coordinator.jar ";

    @TempDir
    Path directory = Path.of("");

    @Test
    void eachCallReturnsTheDocumentedStatus() throws Exception {
        assumeTrue(Stream.of("bash", "curl", "awk", "openssl").allMatch(SecurityPageTest::isInstalled), "needs curl");
        String page = Files.readString(PAGE);
        List<String> blocks = BLOCK.matcher(page.substring(page.indexOf("## Who may do what")))
                .results()
                .map(block -> block.group(1))
                .toList();
        String[] setUp = blocks.get(0).split(JAR, -1);
        String calls = blocks.get(1);
        bash(setUp[0]);
        String[] arguments = Arrays.stream(setUp[1].strip().split(" "))
                .map(argument -> argument.replace("file=tokens", "file=" + directory.resolve("tokens")))
                .toArray(String[]::new);

        try (RunningNode node = RunningNode.start(directory.resolve("data"), arguments)) {
            String responses = bash(calls.replace("http://127.0.0.1:8700", node.base()));

            assertThat(responses.lines())
                    .hasSizeGreaterThan(5)
                    .containsExactlyElementsOf(STATUS.matcher(calls)
                            .results()
                            .map((MatchResult status) -> status.group(1))
                            .toList());
        }
    }

    @Test
    void nodesWithTheCertificatesOfTheMembersFindEachOther() throws Exception {
        assumeTrue(Stream.of("bash", "openssl").allMatch(SecurityPageTest::isInstalled), "needs openssl");
        String page = Files.readString(PAGE);
        bash(block(page, "mkdir certificates; cd certificates"));
        Path file = Files.writeString(
                directory.resolve("members.yaml"),
                block(page, "concordat.raft.ssl-bundle: members")
                        .replace("certificates/", directory.resolve("certificates") + "/"));
        List<CoordinatorNode> members = CoordinatorNode.cluster(List.of("n1", "n2"), directory);

        try (RunningNode first = member(members.get(0), file);
                RunningNode second = member(members.get(1), file)) {
            first.awaitReadiness(200);
            second.awaitReadiness(200);
            assertThat(second.post("/v1/transactions", "{}").status()).isEqualTo(201);
        }
    }

    /** Returns the block that starts with the given text. */
    private static String block(String page, String beginning) {
        int begin = page.indexOf("\n" + beginning);
        assertThat(begin).as(beginning).isPositive();
        return page.substring(begin, page.indexOf("```", begin));
    }

    private static RunningNode member(CoordinatorNode node, Path settings) {
        return RunningNode.startUnready(node.with("--spring.config.additional-location=" + settings));
    }

    private String bash(String script) throws IOException, InterruptedException {
        File output = directory.resolve("output").toFile();
        Process process = new ProcessBuilder("bash", "-euc", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output)
                .start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        String printed = Files.readString(output.toPath());
        assertThat(process.exitValue()).as(printed).isZero();
        return printed;
    }

    private static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(place -> Files.isExecutable(Path.of(place, program)));
    }
}

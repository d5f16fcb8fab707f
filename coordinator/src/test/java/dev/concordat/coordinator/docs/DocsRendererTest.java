package dev.concordat.coordinator.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.web.problem.Problem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;

/** Checks that every problem type is documented, and how pages are rendered. */
class DocsRendererTest {

    private static final Path STARTER = Path.of("..", "participant-starter");
    private static final Pattern PROBLEM_OF_A_SERVICE = Pattern.compile("new Problem\\(\\s*[^,]+,\\s*\"([a-z-]+)\"");

    private final DocsRenderer docsRenderer = new DocsRenderer(ManualFiles.fromClasspath());

    @ParameterizedTest
    @EnumSource(Problem.class)
    void everyProblemIsExplained(Problem problem) {
        assertThat(docsRenderer.problem(problem.slug())).hasValueSatisfying(page -> {
            assertThat(page.title()).isEqualTo(problem.slug());
            assertThat(page.body())
                    .contains("<p>Status " + problem.status() + ": " + problem.title() + ".</p>")
                    .contains("What happened.", "What is decided.", "What to do.", "More.")
                    .contains("<a href=\"" + DocsRenderer.BASE_PATH)
                    .containsOnlyOnce("<h2");
        });
    }

    @Test
    void everyProblemOfAServiceIsExplained() throws IOException {
        List<String> slugs = new ArrayList<>();
        for (String module : List.of("core", "http", "rpc")) {
            for (Path file : filesIn(STARTER.resolve(module).resolve("src/main/java"), ".java")) {
                PROBLEM_OF_A_SERVICE
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(found -> slugs.add(found.group(1)));
            }
        }
        assertThat(slugs).contains("branch-refused", "held-elsewhere", "reactive-server");
        assertThat(slugs)
                .allSatisfy(slug -> assertThat(docsRenderer.problem(slug)).isPresent());
    }

    @Test
    void linksAndImagesStayOnTheNodeAndThoseWithoutAFileBecomeText() {
        String body = render("""
                [a](../other.md#part) [b](../../README.md) ![c](../images/c.png) [d](../images) [e](https://example.com/) [f](gone.md)
                """);

        assertThat(body)
                .contains(
                        "href=\"" + DocsRenderer.BASE_PATH + "other.md#part\"",
                        "href=\"" + DocsRenderer.BASE_PATH + "project/README.md\"",
                        "src=\"" + DocsRenderer.BASE_PATH + "images/c.png\"",
                        "href=\"" + DocsRenderer.BASE_PATH + "images\"",
                        "href=\"https://example.com/\"")
                .endsWith("</a> f</p>\n");
    }

    @Test
    void removesCommentsAndEscapesOtherHtml() {
        assertThat(render("<!-- block -->\n\na<!-- inline --> <b>")).isEqualTo("<p>a &lt;b&gt;</p>\n");
    }

    @Test
    void cellsCarryTheTitlesOfTheirColumns() {
        assertThat(render("| a | the `b` column |\n|---|---|\n| 1 | 2 |"))
                .contains("<td data-label=\"the b column\">2</td>");
    }

    private static String render(String markdown) {
        Resource file = new ByteArrayResource(markdown.getBytes(StandardCharsets.UTF_8));
        ManualFiles files = new ManualFiles(
                Map.of("using/page.md", file, "other.md", file, "images/c.png", file, "project/README.md", file));
        return new DocsRenderer(files).page("page.md").orElseThrow().body();
    }

    @Test
    void servesNoOtherResource() {
        assertThat(Stream.of(
                        "../pom.xml",
                        "../application.yaml",
                        "../README.md",
                        "nothing.md",
                        "README.MD",
                        "%2e%2e/README.md"))
                .allSatisfy(name -> assertThat(docsRenderer.page(name)).isEmpty());
    }

    private static List<Path> filesIn(Path directory, String end) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(end)).toList();
        }
    }
}

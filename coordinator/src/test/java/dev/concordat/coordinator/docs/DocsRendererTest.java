package dev.concordat.coordinator.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.web.problem.Problem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that every problem type is documented, and how pages are rendered. */
class DocsRendererTest {

    private static final Path STARTER = Path.of("..", "participant-starter", "core", "src", "main", "java");
    private static final Pattern PROBLEM_OF_A_SERVICE = Pattern.compile("new Problem\\(\\s*[^,]+,\\s*\"([a-z-]+)\"");

    private final DocsRenderer docsRenderer = DocsRenderer.fromClasspath();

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
        for (Path file : filesIn(STARTER, ".java")) {
            PROBLEM_OF_A_SERVICE.matcher(Files.readString(file)).results().forEach(found -> slugs.add(found.group(1)));
        }
        assertThat(slugs).contains("branch-refused", "held-elsewhere", "reactive-server");
        assertThat(slugs)
                .allSatisfy(slug -> assertThat(docsRenderer.problem(slug)).isPresent());
    }

    @Test
    void linksToPackagedPagesStayOnTheNodeAndOthersBecomeText() {
        String body = docsRenderer.page("contract.md").orElseThrow().body();

        assertThat(body)
                .contains("<a href=\"/concordat/docs/reference/problems.md\">explains it</a>")
                .contains("openapi.yaml")
                .doesNotContain("openapi.yaml\">");
    }

    @Test
    void omitsImagesBecauseTheyAreNotPackaged() {
        DocsRenderer one = new DocsRenderer(name ->
                new ByteArrayInputStream("# Page\n\n![A picture](images/a.png) text".getBytes(StandardCharsets.UTF_8)));

        assertThat(one.page("page.md").orElseThrow().body()).contains("text").doesNotContain("picture");
    }

    @Test
    void servesNoOtherResource() {
        assertThat(Stream.of("../pom.xml", "adr", "../README.md", "", "nothing.md", "README.MD", "%2e%2e/README.md"))
                .allSatisfy(name -> assertThat(docsRenderer.page(name)).isEmpty());
    }

    private static List<Path> filesIn(Path directory, String end) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(end)).toList();
        }
    }
}

package dev.concordat.coordinator.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.web.problem.Problem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that every problem type is documented and that every link in {@code docs} resolves. */
class DocsRendererTest {

    private static final Path DOCS = Path.of("..", "docs");
    private static final Path STARTER = Path.of("..", "participant-starter", "core", "src", "main", "java");
    private static final Pattern PROBLEM_OF_A_SERVICE = Pattern.compile("new Problem\\(\\s*[^,]+,\\s*\"([a-z-]+)\"");
    private static final Pattern LINK = Pattern.compile("(?<!`)\\]\\(([^)\\s]+)\\)");

    private final DocsRenderer docsRenderer = new DocsRenderer(DocsRendererTest::open);

    private static @Nullable InputStream open(String name) {
        try {
            return Files.exists(DOCS.resolve(name)) ? Files.newInputStream(DOCS.resolve(name)) : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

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
        assertThat(slugs).contains("branch-refused", "held-elsewhere", "foreign-cluster");
        assertThat(slugs)
                .allSatisfy(slug -> assertThat(docsRenderer.problem(slug)).isPresent());
    }

    @Test
    void everyLinkLeadsToAFileAndToAHeadingInIt() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : filesIn(DOCS, ".md")) {
            for (MatchResult link :
                    LINK.matcher(Files.readString(page)).results().toList()) {
                String target = link.group(1);
                if (!target.startsWith("http") && !exists(page, target)) {
                    broken.add(page + ": " + target);
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void jarPackagesOperatorPagesAndEveryPageThatProblemsAndRunbookLinkTo() throws IOException {
        List<String> packaged = Pattern.compile("<include>(.+\\.md)</include>")
                .matcher(Files.readString(Path.of("pom.xml")))
                .results()
                .map(found -> found.group(1))
                .toList();
        List<String> linked = LINK.matcher(
                        Files.readString(DOCS.resolve("problems.md")) + Files.readString(DOCS.resolve("runbook.md")))
                .results()
                .map(link -> link.group(1).split("#", 2)[0])
                .filter(name -> name.endsWith(".md"))
                .toList();

        assertThat(packaged)
                .containsAll(linked)
                .contains("problems.md", "runbook.md")
                .doesNotContain("testing.md", "architecture.md", "protocol.md")
                .allSatisfy(name -> assertThat(DOCS.resolve(name)).exists());
    }

    private boolean exists(Path page, String target) throws IOException {
        String[] parts = target.split("#", 2);
        Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        if (parts.length == 1 || !Files.exists(file)) {
            return Files.exists(file);
        }
        DocsRenderer of = new DocsRenderer(name -> {
            try {
                return Files.newInputStream(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return of.page("any.md").orElseThrow().body().contains("id=\"" + parts[1] + "\"");
    }

    @Test
    void linksToPackagedPagesStayOnTheNodeAndOthersBecomeText() {
        String body = docsRenderer.page("contract.md").orElseThrow().body();

        assertThat(body)
                .contains("<a href=\"/concordat/docs/problems.md\">explains it</a>")
                .contains("openapi.yaml")
                .doesNotContain("href=\"api/openapi.yaml\"");
    }

    @Test
    void omitsImagesBecauseTheyAreNotPackaged() {
        DocsRenderer one = new DocsRenderer(name ->
                new ByteArrayInputStream("# Page\n\n![A picture](images/a.png) text".getBytes(StandardCharsets.UTF_8)));

        assertThat(one.page("page.md").orElseThrow().body()).contains("text").doesNotContain("picture");
    }

    @Test
    void servesNoOtherResource() {
        assertThat(Stream.of("../pom.xml", "adr", "adr/README.md", "", "nothing.md", "README.MD", "%2e%2e/README.md"))
                .allSatisfy(name -> assertThat(docsRenderer.page(name)).isEmpty());
    }

    private static List<Path> filesIn(Path directory, String end) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(end)).toList();
        }
    }
}

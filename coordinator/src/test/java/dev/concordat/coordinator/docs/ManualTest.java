package dev.concordat.coordinator.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.junit.jupiter.api.Test;

/** Checks that the packaged manual loses nothing of what the repository's pages show. */
class ManualTest {

    private final ManualFiles files = ManualFiles.fromClasspath();
    private final DocsRenderer renderer = new DocsRenderer(files);
    private final List<String> pages =
            files.below("").stream().filter(path -> path.endsWith(".md")).toList();

    @Test
    void everyLinkAndImageLeadsToAPackagedFile() {
        assertThat(pages).contains("README.md", "project/README.md").allSatisfy(page -> {
            String source = new String(files.read(page).orElseThrow(), UTF_8);
            String unchanged = HtmlRenderer.builder()
                    .build()
                    .render(Parser.builder().build().parse(source));

            assertThat(targets(renderer.page(page).orElseThrow().body()))
                    .as("the links of %s; add a missing file to the resources in the coordinator's POM", page)
                    .containsExactlyElementsOf(targets(unchanged));
        });
    }

    /** Returns the last segment of each link's and image's URL. */
    private static List<String> targets(String html) {
        return Pattern.compile("<(?:a href|img src)=\"([^\"#]*)")
                .matcher(html)
                .results()
                .map(link -> link.group(1).replaceAll(".*/|.*\\.md$", ""))
                .toList();
    }

    @Test
    void noPageShowsACommentOrTheSourceOfADiagram() {
        assertThat(pages)
                .allSatisfy(page -> assertThat(renderer.page(page).orElseThrow().body())
                        .as("%s; a diagram is an SVG file in docs/images", page)
                        .doesNotContain("<p>&lt;!--", "language-mermaid"));
    }
}

package dev.concordat.coordinator.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks the links and anchors in Markdown files, in the pages that a node serves, in alerts and in messages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinksTest {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path DOCS = ROOT.resolve("docs");
    private static final Set<String> SKIPPED_DIRECTORIES = Set.of("target", ".git", "raw", "node_modules");
    private static final Pattern SOURCE = Pattern.compile(".*\\.(java|js|json|xml|ya?ml|tla|sh|py|env|service)");
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());

    private static final Pattern LINK = Pattern.compile("<(?:a href|img src)=\"(?!https?:)([^\"]+)\"");
    private static final Pattern SERVED_URL = Pattern.compile("/concordat/docs/([\\w/-]+\\.md(?:#[\\w-]+)?)");

    /** Matches the path of a page, and the heading that a message names after a comma. */
    private static final Pattern CITED_PATH =
            Pattern.compile("(?<!concordat/)\\b(docs/[\\w/-]+\\.md)(#[\\w-]+)?(?:, ([A-Z][a-z]*(?: [a-z]+)*))?");

    /** The headings of the runbook that released alerts link to. Only add to this list. */
    private static final String RELEASED_ALERTS = """
            a-clock-is-wrong a-lock-is-held-too-long a-node-is-down a-node-lags-behind a-participant-is-out-of-reach
            a-prepared-transaction-is-old a-saga-is-abandoned a-saga-is-blocked a-table-is-not-purged
            a-transaction-does-not-end an-lra-is-blocked-or-has-failed log-time-is-ahead memory-runs-short
            messages-are-not-published nobody-leads prepared-slots-run-short the-disk-is-nearly-full
            the-history-is-not-purged the-history-lags too-much-work transactions-wait-for-a-connection
            work-has-no-transaction-context""";

    private final ManualFiles packaged = ManualFiles.fromClasspath();
    private final DocsRenderer node = new DocsRenderer(packaged);
    private final List<Path> files = files();
    private final Map<Path, String> renderedFiles = new HashMap<>();
    private final Map<String, Optional<String>> servedPages = new HashMap<>();

    @Test
    void everyLinkInMarkdownLeadsToAFileAndAHeading() {
        assertThat(markdown()
                        .flatMap(page -> matches(LINK, rendered(page))
                                .filter(link -> !exists(page, link.group(1)))
                                .map(link -> ROOT.relativize(page) + ": " + link.group(1))))
                .isEmpty();
    }

    @Test
    void nodeServesEveryPageAndEveryTargetOfItsLinks() {
        List<String> pages = markdown()
                .filter(page -> page.startsWith(DOCS))
                .map(page -> DOCS.relativize(page).toString())
                .toList();

        assertThat(pages).contains("operating/runbook.md").allSatisfy(page -> {
            assertThat(served(page)).as(page).isPresent();
            assertThat(matches(LINK, served(page).orElseThrow()).map(link -> link.group(1)))
                    .as(page)
                    .allMatch(url -> url.startsWith(DocsRenderer.BASE_PATH)
                            && isServed(url.substring(DocsRenderer.BASE_PATH.length())));
        });
    }

    @Test
    void fileNameIdentifiesAPage() {
        assertThat(markdown()
                        .filter(page -> page.startsWith(DOCS) && !page.endsWith("README.md"))
                        .map(Path::getFileName))
                .doesNotHaveDuplicates();
    }

    @Test
    void indexLinksToEveryPage() {
        Path index = DOCS.resolve("README.md");

        assertThat(matches(LINK, rendered(index)).map(link -> DOCS.resolve(link.group(1))))
                .containsAll(markdown()
                        .filter(page -> page.startsWith(DOCS) && !page.startsWith(DOCS.resolve("adr")))
                        .filter(page -> !page.equals(index))
                        .toList());
    }

    @Test
    void alertsMessagesAndCommentsCiteExistingPagesAndHeadings() {
        List<String> broken = new ArrayList<>();
        for (Path file : files) {
            if (SOURCE.matcher(file.toString()).matches()) {
                String text = read(file);
                if (text.contains("docs/")) {
                    Stream.concat(
                                    matches(SERVED_URL, text).filter(url -> !isServed(url.group(1))),
                                    matches(CITED_PATH, text).filter(cited -> !exists(cited)))
                            .forEach(found -> broken.add(ROOT.relativize(file) + ": " + found.group()));
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void linksOfReleasedAlertsStillWork() {
        assertThat(RELEASED_ALERTS.split("\\s+", -1)).allMatch(anchor -> isServed("runbook.md#" + anchor));
    }

    private boolean exists(MatchResult cited) {
        String anchor = cited.group(3) == null
                ? Optional.ofNullable(cited.group(2)).orElse("")
                : "#" + cited.group(3).toLowerCase(Locale.ROOT).replace(' ', '-');
        return exists(ROOT.resolve("README.md"), cited.group(1) + anchor);
    }

    private boolean exists(Path page, String target) {
        String[] parts = target.split("#", 2);
        Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        return Files.exists(file) && (parts.length == 1 || hasAnchor(rendered(file), parts[1]));
    }

    private boolean isServed(String target) {
        String[] parts = target.split("#", 2);
        Optional<String> page = served(parts[0]);
        return parts.length == 1
                ? page.isPresent() || packaged.exists(parts[0])
                : page.filter(html -> hasAnchor(html, parts[1])).isPresent();
    }

    private static boolean hasAnchor(String html, String anchor) {
        return html.contains(" id=\"" + anchor + "\"");
    }

    private Optional<String> served(String name) {
        return servedPages.computeIfAbsent(name, unused -> node.page(name).map(DocsRenderer.Page::body));
    }

    private String rendered(Path page) {
        return renderedFiles.computeIfAbsent(
                page,
                unused -> HtmlRenderer.builder()
                        .extensions(EXTENSIONS)
                        .build()
                        .render(Parser.builder().extensions(EXTENSIONS).build().parse(read(page))));
    }

    private Stream<Path> markdown() {
        return files.stream().filter(file -> file.toString().endsWith(".md"));
    }

    private static Stream<MatchResult> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results();
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Skips build output, which other modules change concurrently. */
    private static List<Path> files() {
        List<Path> files = new ArrayList<>();
        try {
            Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                    return SKIPPED_DIRECTORIES.contains(String.valueOf(directory.getFileName()))
                            ? FileVisitResult.SKIP_SUBTREE
                            : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    files.add(file);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }
}

package dev.concordat.coordinator.docs;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.Document;
import org.commonmark.node.Heading;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.commonmark.renderer.text.TextContentRenderer;
import org.jspecify.annotations.Nullable;

/** Renders the pages of the repository's {@code docs} directory as HTML. Thread-safe. */
final class DocsRenderer {

    /** The path under which each page is served, by its path below {@code docs}. */
    static final String BASE_PATH = "/concordat/docs/";

    /** The page that has a section for each problem, headed by its slug. */
    private static final String PROBLEMS = "reference/problems.md";

    /** The folders whose pages are also served by their file names alone, which alerts and the console link to. */
    private static final List<String> FOLDERS =
            List.of("start", "concepts", "using", "features", "integrations", "operating", "reference", "internals");

    private static final Pattern PATH = Pattern.compile("([a-z]+/)?([a-z0-9-]+|README)\\.md");
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());

    private final PageSource pageSource;
    private final Parser parser = Parser.builder().extensions(EXTENSIONS).build();
    private final HtmlRenderer html =
            HtmlRenderer.builder().extensions(EXTENSIONS).escapeHtml(true).build();
    private final TextContentRenderer plain = TextContentRenderer.builder().build();

    /** The source of the Markdown files. */
    @FunctionalInterface
    interface PageSource {

        /** Opens the file at a path below {@code docs}, or returns null if there is none. */
        @Nullable
        InputStream open(String name);
    }

    DocsRenderer(PageSource pageSource) {
        this.pageSource = pageSource;
    }

    /** Returns a renderer of the pages in this jar. */
    static DocsRenderer fromClasspath() {
        return new DocsRenderer(name -> DocsRenderer.class.getResourceAsStream("/concordat-docs/" + name));
    }

    /**
     * A rendered page.
     *
     * @param title plain text
     * @param body HTML
     */
    record Page(String title, String body) {}

    /** Returns the page with the given path below {@code docs}, or with the given file name; empty if there is none. */
    Optional<Page> page(String name) {
        return Stream.concat(Stream.of(name), FOLDERS.stream().map(folder -> folder + "/" + name))
                .flatMap(path -> read(path).map(document -> render(document, path)).stream())
                .findFirst();
    }

    /** Returns a problem's section of {@code docs/reference/problems.md}; empty if the slug is unknown. */
    Optional<Page> problem(String slug) {
        return read(PROBLEMS).flatMap(document -> section(document, slug)).map(section -> render(section, PROBLEMS));
    }

    private Page render(Node document, String name) {
        document.accept(new LinkRewriter(name, linked -> text(linked).isPresent()));
        Node first = document.getFirstChild();
        return new Page(first == null ? name : plain.render(first).strip(), html.render(document));
    }

    /** Returns the heading with the given text and the content below it. */
    private Optional<Node> section(Node document, String title) {
        Node next = document.getFirstChild();
        while (next != null && !(isHeading(next) && plain.render(next).strip().equals(title))) {
            next = next.getNext();
        }
        if (next == null) {
            return Optional.empty();
        }
        Node section = new Document();
        do {
            Node current = next;
            next = current.getNext();
            section.appendChild(current);
        } while (next != null && !isHeading(next));
        return Optional.of(section);
    }

    private static boolean isHeading(Node node) {
        return node instanceof Heading heading && heading.getLevel() <= 2;
    }

    private Optional<Node> read(String name) {
        return text(name).map(parser::parse);
    }

    private Optional<String> text(String name) {
        if (!PATH.matcher(name).matches()) {
            return Optional.empty();
        }
        try (InputStream file = pageSource.open(name)) {
            return file == null
                    ? Optional.empty()
                    : Optional.of(new String(file.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("a page of this build cannot be read", e);
        }
    }
}

package dev.concordat.coordinator.docs;

import static java.util.stream.Collectors.joining;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TableCell;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.Document;
import org.commonmark.node.Heading;
import org.commonmark.node.HtmlBlock;
import org.commonmark.node.HtmlInline;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.commonmark.renderer.text.TextContentRenderer;

/** Renders the pages of the manual as HTML. Thread-safe. */
final class DocsRenderer {

    /** The path under which each file is served, by its path among the {@link ManualFiles}. */
    static final String BASE_PATH = "/concordat/docs/";

    /** The page that has a section for each problem, headed by its slug. */
    private static final String PROBLEMS = "problems.md";

    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());

    private final ManualFiles files;
    private final Parser parser = Parser.builder().extensions(EXTENSIONS).build();
    private final TextContentRenderer plain = TextContentRenderer.builder().build();
    private final HtmlRenderer html = HtmlRenderer.builder()
            .extensions(EXTENSIONS)
            .escapeHtml(true)
            .attributeProviderFactory(context -> (node, tag, attributes) -> labelCell(node, attributes))
            .build();

    DocsRenderer(ManualFiles files) {
        this.files = files;
    }

    /**
     * A rendered page.
     *
     * @param title plain text
     * @param body HTML
     */
    record Page(String title, String body) {}

    /** Returns the page with the given path or file name, or the list of a folder's files; empty if there is neither. */
    Optional<Page> page(String name) {
        return files.findPage(name)
                .flatMap(path -> read(path).map(document -> render(document, path)))
                .or(() -> folder(name));
    }

    /** Returns a problem's section of {@code docs/reference/problems.md}; empty if the slug is unknown. */
    Optional<Page> problem(String slug) {
        return files.findPage(PROBLEMS)
                .flatMap(path ->
                        read(path).flatMap(document -> section(document, slug)).map(section -> render(section, path)));
    }

    private Optional<Page> folder(String name) {
        String list = files.below(name).stream()
                .map(path -> "- [`%s`](%s)\n"
                        .formatted(path.substring(name.length()).replaceFirst("^/", ""), BASE_PATH + path))
                .collect(joining());
        return list.isEmpty()
                ? Optional.empty()
                : Optional.of(new Page(name, html.render(parser.parse("# " + name + "\n" + list))));
    }

    private Page render(Node document, String path) {
        document.accept(new CommentRemover());
        document.accept(new LinkRewriter(path, files));
        Node first = document.getFirstChild();
        return new Page(first == null ? path : plain.render(first).strip(), html.render(document));
    }

    /** Gives a cell the title of its column, which a narrow screen shows in place of the table's head. */
    private void labelCell(Node node, Map<String, String> attributes) {
        if (node instanceof TableCell cell && !cell.isHeader()) {
            Node table = cell.getParent().getParent().getParent();
            Node title = table.getFirstChild().getFirstChild().getFirstChild();
            for (Node left = cell.getPrevious(); left != null; left = left.getPrevious()) {
                title = title.getNext();
            }
            StringBuilder text = new StringBuilder();
            for (Node part = title.getFirstChild(); part != null; part = part.getNext()) {
                text.append(part instanceof Code code ? code.getLiteral() : plain.render(part));
            }
            attributes.put("data-label", text.toString());
        }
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

    private Optional<Node> read(String path) {
        return files.read(path).map(bytes -> parser.parse(new String(bytes, StandardCharsets.UTF_8)));
    }

    /** Removes HTML comments, which would be shown as text like all other HTML. */
    private static final class CommentRemover extends AbstractVisitor {

        @Override
        public void visit(HtmlBlock block) {
            removeIfComment(block, block.getLiteral());
        }

        @Override
        public void visit(HtmlInline inline) {
            removeIfComment(inline, inline.getLiteral());
        }

        private static void removeIfComment(Node node, String html) {
            if (html.strip().startsWith("<!--")) {
                node.unlink();
            }
        }
    }
}

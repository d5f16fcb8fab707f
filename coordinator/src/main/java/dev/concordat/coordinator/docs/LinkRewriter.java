package dev.concordat.coordinator.docs;

import java.net.URI;
import java.util.function.Consumer;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;

/** Rewrites links and images from repository paths to URLs on this node. One whose file is not packaged becomes its text. */
final class LinkRewriter extends AbstractVisitor {

    private static final String DOCS = "/docs/";

    /** The page's path from the repository's root. */
    private final URI page;

    private final ManualFiles files;

    /** Creates the visitor for the page that has the given path among the files. */
    LinkRewriter(String path, ManualFiles files) {
        this.page = URI.create(
                path.startsWith(ManualFiles.PROJECT)
                        ? "/" + path.substring(ManualFiles.PROJECT.length())
                        : DOCS + path);
        this.files = files;
    }

    @Override
    public void visit(Link link) {
        visitChildren(link);
        rewrite(link, link.getDestination(), link::setDestination);
    }

    @Override
    public void visit(Image image) {
        rewrite(image, image.getDestination(), image::setDestination);
    }

    private void rewrite(Node node, String target, Consumer<String> setTarget) {
        if (target.matches("[a-z]+:.*")) {
            return;
        }
        String file = target.split("#", 2)[0];
        String resolved = (file.isEmpty() ? page : page.resolve(file)).getPath();
        String path = resolved.startsWith(DOCS)
                ? resolved.substring(DOCS.length())
                : ManualFiles.PROJECT + resolved.substring(1);
        if (files.exists(path)) {
            setTarget.accept(DocsRenderer.BASE_PATH + path + target.substring(file.length()));
            return;
        }
        for (Node child = node.getFirstChild(); child != null; child = node.getFirstChild()) {
            node.insertBefore(child);
        }
        node.unlink();
    }
}

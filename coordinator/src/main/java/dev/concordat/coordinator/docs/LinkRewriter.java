package dev.concordat.coordinator.docs;

import java.net.URI;
import java.util.function.Predicate;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;

/**
 * Rewrites repository links to links on this node. Links to files that a node does not serve become plain text, and
 * images are removed.
 */
final class LinkRewriter extends AbstractVisitor {

    private final String page;
    private final Predicate<String> served;

    /**
     * Creates the visitor.
     *
     * @param page the path of the page that contains the links
     * @param served whether a page with a given path exists
     */
    LinkRewriter(String page, Predicate<String> served) {
        this.page = page;
        this.served = served;
    }

    @Override
    public void visit(Link link) {
        visitChildren(link);
        String target = link.getDestination();
        if (target.startsWith("https://")) {
            return;
        }
        String file = target.split("#", 2)[0];
        String path = file.isEmpty() ? page : URI.create(page).resolve(file).toString();
        if (served.test(path)) {
            link.setDestination(DocsRenderer.BASE_PATH + path + target.substring(file.length()));
        } else {
            replaceWithText(link);
        }
    }

    @Override
    public void visit(Image image) {
        image.unlink();
    }

    private static void replaceWithText(Link link) {
        for (Node child = link.getFirstChild(); child != null; child = link.getFirstChild()) {
            link.insertBefore(child);
        }
        link.unlink();
    }
}

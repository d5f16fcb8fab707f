package dev.concordat.coordinator.docs;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.protocol.ProblemType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.MediaTypeFactory;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.util.HtmlUtils;

/** Serves the problem descriptions and the manual, without authentication. Created on the first request. */
@Controller
@Lazy
final class DocsController {

    private static final String INDEX = "README.md";
    private static final MediaType HTML = new MediaType(MediaType.TEXT_HTML, StandardCharsets.UTF_8);
    private static final MediaType TEXT = new MediaType(MediaType.TEXT_PLAIN, StandardCharsets.UTF_8);
    private static final DocsRenderer.Page MISSING = new DocsRenderer.Page(
            "No such page",
            "<h1>No such page</h1><p><a href=\"" + DocsRenderer.BASE_PATH + "\">The index</a> lists all pages.</p>");

    private final String template;
    private final ManualFiles files = ManualFiles.fromClasspath();
    private final DocsRenderer docsRenderer = new DocsRenderer(files);

    DocsController() throws IOException {
        template = new ClassPathResource("docs-page.html").getContentAsString(StandardCharsets.UTF_8);
    }

    @GetMapping(ProblemType.PAGE + "{slug}")
    ResponseEntity<byte[]> problem(@PathVariable String slug) {
        return respond(
                HttpStatus.OK,
                docsRenderer
                        .problem(slug)
                        .orElseThrow(() -> Problem.NOT_FOUND.because(
                                "There is no such page: /concordat/docs/problems.md lists all problems.")));
    }

    /** Serves a page as HTML, an image as it is, and any other file as plain text. */
    @GetMapping(DocsRenderer.BASE_PATH + "{*path}")
    ResponseEntity<byte[]> file(@PathVariable String path) {
        String name = path.length() <= 1 ? INDEX : path.substring(1);
        return docsRenderer
                .page(name)
                .map(page -> respond(HttpStatus.OK, page))
                .or(() -> files.read(name).map(bytes -> respond(HttpStatus.OK, typeOf(name), bytes)))
                .orElseGet(() -> respond(HttpStatus.NOT_FOUND, MISSING));
    }

    private static MediaType typeOf(String name) {
        return MediaTypeFactory.getMediaType(name)
                .filter(type -> type.getType().equals("image"))
                .orElse(TEXT);
    }

    private ResponseEntity<byte[]> respond(HttpStatus status, DocsRenderer.Page page) {
        String html =
                template.replace("{title}", HtmlUtils.htmlEscape(page.title())).replace("{body}", page.body());
        return respond(status, HTML, html.getBytes(StandardCharsets.UTF_8));
    }

    private static ResponseEntity<byte[]> respond(HttpStatus status, MediaType type, byte[] body) {
        return ResponseEntity.status(status)
                .contentType(type)
                .cacheControl(CacheControl.maxAge(Duration.ofMinutes(10)))
                .header(
                        "Content-Security-Policy",
                        "default-src 'none'; img-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'none'")
                .header("X-Content-Type-Options", "nosniff")
                // Without it, Spring turns a file with an unfamiliar extension into a download named f.txt.
                .header("Content-Disposition", "inline")
                .body(body);
    }
}

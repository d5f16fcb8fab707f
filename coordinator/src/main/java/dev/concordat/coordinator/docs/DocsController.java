package dev.concordat.coordinator.docs;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.protocol.ProblemType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.CacheControl;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.util.HtmlUtils;

/** Serves the problem descriptions and the manual, without authentication. Created on the first request. */
@Controller
@Lazy
final class DocsController {

    private final String template;
    private final DocsRenderer docsRenderer = DocsRenderer.fromClasspath();

    DocsController() throws IOException {
        template = new ClassPathResource("docs-page.html").getContentAsString(StandardCharsets.UTF_8);
    }

    @GetMapping(ProblemType.PAGE + "{slug}")
    ResponseEntity<byte[]> problem(@PathVariable String slug) {
        return respond(docsRenderer.problem(slug), "/concordat/docs/problems.md lists all problems.");
    }

    @GetMapping(DocsRenderer.BASE_PATH + "{name}")
    ResponseEntity<byte[]> page(@PathVariable String name) {
        return respond(docsRenderer.page(name), "/concordat/docs/README.md lists all pages.");
    }

    @GetMapping(DocsRenderer.BASE_PATH + "{folder}/{name}")
    ResponseEntity<byte[]> pageInFolder(@PathVariable String folder, @PathVariable String name) {
        return page(folder + "/" + name);
    }

    private ResponseEntity<byte[]> respond(Optional<DocsRenderer.Page> found, String hint) {
        DocsRenderer.Page page = found.orElseThrow(() -> Problem.NOT_FOUND.because("There is no such page: " + hint));
        String html =
                template.replace("{title}", HtmlUtils.htmlEscape(page.title())).replace("{body}", page.body());
        return ResponseEntity.ok()
                .contentType(new MediaType(MediaType.TEXT_HTML, StandardCharsets.UTF_8))
                .cacheControl(CacheControl.maxAge(Duration.ofMinutes(10)))
                .header(
                        "Content-Security-Policy",
                        "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'")
                .header("X-Content-Type-Options", "nosniff")
                .body(html.getBytes(StandardCharsets.UTF_8));
    }
}

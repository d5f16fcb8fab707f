package dev.concordat.coordinator.console;

import java.net.URI;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the same page for every console URL. Its scripts then render the view that the URL names. */
@RestController
final class PageController {

    private static final MediaType HTML = MediaType.parseMediaType("text/html;charset=UTF-8");

    private final Resource page = new ClassPathResource("console/index.html");

    @GetMapping("/")
    ResponseEntity<Void> root() {
        return ResponseEntity.status(HttpStatus.FOUND)
                .location(URI.create("/console"))
                .build();
    }

    @GetMapping({
        "/console",
        "/console/",
        "/console/transactions",
        "/console/transactions/{id}",
        "/console/in-doubt",
        "/console/participants",
        "/console/locks",
        "/console/cluster"
    })
    ResponseEntity<Resource> page() {
        return ResponseEntity.ok()
                .contentType(HTML)
                .cacheControl(CacheControl.noCache())
                .body(page);
    }
}

package dev.concordat.coordinator.rest;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.PlaywrightException;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A real browser, found on the PATH together with the Node.js that drives it. Without one, tests are skipped with a
 * message, or fail if the environment has {@code CI_BROWSER=required}. Not thread-safe.
 */
public final class ConsoleBrowser implements AutoCloseable {

    private final Playwright playwright;
    private final Browser browser;

    private ConsoleBrowser(Path chromium) {
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        boolean root = "root".equals(System.getProperty("user.name"));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(chromium)
                        // Users have the back-forward cache enabled, and a cached page keeps its connections.
                        .setIgnoreDefaultArgs(List.of("--disable-back-forward-cache"))
                        .setArgs(root ? List.of("--no-sandbox") : List.of()));
    }

    public static ConsoleBrowser start() {
        Optional<Path> chromium = onPath("chromium", "chromium-browser", "google-chrome");
        Optional<Path> node = onPath("node", "nodejs");
        if (chromium.isEmpty() || node.isEmpty()) {
            String missing =
                    "the console is tested where chromium and node are on the PATH: apt-get install chromium nodejs";
            if ("required".equals(System.getenv("CI_BROWSER"))) {
                throw new AssertionError(missing);
            }
            Assumptions.abort(missing);
        }
        System.setProperty("playwright.nodejs.path", node.orElseThrow().toString());
        return new ConsoleBrowser(chromium.orElseThrow());
    }

    /** An open page, and all errors that the browser has reported for it. */
    public record View(Page page, List<String> errors) implements AutoCloseable {

        @Override
        public void close() {
            try {
                page.context().close();
            } catch (PlaywrightException e) {
                // An intercepted request may arrive while the window is closing, and find it closed.
                if (!String.valueOf(e.getMessage()).contains("has been closed")) {
                    throw e;
                }
            }
        }
    }

    /** Opens a separate window, signed in if a token is given. */
    public View open(String token, Browser.NewContextOptions options) {
        BrowserContext context = browser.newContext(options);
        context.setDefaultTimeout(15_000);
        if (!token.isEmpty()) {
            context.addInitScript("sessionStorage.setItem('concordat.token', '" + token + "')");
        }
        Page page = context.newPage();
        List<String> errors = new ArrayList<>();
        page.onConsoleMessage(message -> {
            if (List.of("error", "warning").contains(message.type())) {
                errors.add(message.text());
            }
        });
        page.onPageError(errors::add);
        return new View(page, errors);
    }

    private static Optional<Path> onPath(String... names) {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
        return Stream.of(names)
                .flatMap(name -> Stream.of(path.split(File.pathSeparator)).map(directory -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    @Override
    public void close() {
        browser.close();
        playwright.close();
    }
}

package dev.concordat.coordinator.console;

import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Caller;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.json.JsonMapper;

/** Sends the live feed as server-sent events, on the virtual thread of the request. */
@RestController
final class LiveController {

    /**
     * The maximum duration of a stream. The browser then reconnects with its token, so revoked access ends the feed.
     */
    private static final Duration MAX_STREAM_DURATION = Duration.ofMinutes(5);

    private static final Logger LOGGER = LoggerFactory.getLogger(LiveController.class);

    private final LiveFeed feed;
    private final InstantSource clock;
    private final JsonMapper mapper;
    private final ConsoleSettings settings;

    LiveController(LiveFeed feed, InstantSource clock, JsonMapper mapper, ConsoleSettings settings) {
        this.feed = feed;
        this.clock = clock;
        this.mapper = mapper;
        this.settings = settings;
    }

    /**
     * The current user, so that the pages offer only the actions that the user may take.
     *
     * @param history see {@link ConsoleSettings}, also for {@code traceUrl}
     */
    record Viewer(
            String name,
            boolean operator,
            boolean history,
            @Nullable String traceUrl) {}

    @GetMapping("/console/live")
    @AllowedTo(Role.VIEWER)
    void live(HttpServletRequest request, HttpServletResponse response) throws InterruptedException {
        Caller caller = Callers.of(request);
        if (!feed.tryAddViewer()) {
            throw Problem.OVERLOADED.because(LiveFeed.MAX_VIEWERS
                    + " viewers have the console open at this node: use another node's, or close one of them.");
        }
        try {
            response.setContentType(MediaType.TEXT_EVENT_STREAM_VALUE + ";charset=UTF-8");
            response.setHeader(HttpHeaders.CACHE_CONTROL, "no-store");
            send(
                    response.getOutputStream(),
                    new Viewer(caller.name(), caller.isOperator(), settings.history(), settings.traceUrl()));
        } catch (IOException disconnected) {
            LOGGER.atTrace().setCause(disconnected).log("A console viewer disconnected");
        } finally {
            feed.removeViewer();
        }
    }

    private void send(OutputStream out, Viewer viewer) throws IOException, InterruptedException {
        Instant deadline = clock.instant().plus(MAX_STREAM_DURATION);
        writeEvent(out, "viewer", mapper.writeValueAsString(viewer));
        writeEvent(out, "past", feed.recentStatsJson());
        long lastFrame = 0;
        while (clock.instant().isBefore(deadline)) {
            FeedFrame feedFrame = feed.awaitFrameAfter(lastFrame);
            if (feedFrame == null) {
                return;
            }
            if (feedFrame.stuckSince() > lastFrame) {
                writeEvent(out, "stuck", feedFrame.stuck());
            }
            writeEvent(out, "pulse", feedFrame.status());
            out.flush();
            lastFrame = feedFrame.number();
        }
    }

    private static void writeEvent(OutputStream out, String name, String json) throws IOException {
        out.write(("event: " + name + "\ndata: " + json + "\n\n").getBytes(StandardCharsets.UTF_8));
    }
}

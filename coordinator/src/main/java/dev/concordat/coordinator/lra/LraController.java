package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.runtime.AdmissionLimiter;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import jakarta.servlet.http.HttpServletRequest;
import java.time.InstantSource;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;

/** Starts, renews, closes and cancels LRAs. */
@RestController
@ConditionalOnLra
@RequestMapping(LraSettings.PATH)
final class LraController {

    private final LraStore store;
    private final LraTerminator terminator;
    private final LraSettings settings;
    private final AdmissionLimiter limiter;
    private final InstantSource clock;

    LraController(
            LraStore store,
            LraTerminator terminator,
            LraSettings settings,
            AdmissionLimiter limiter,
            InstantSource clock) {
        this.store = store;
        this.terminator = terminator;
        this.settings = settings;
        this.limiter = limiter;
        this.clock = clock;
    }

    @PostMapping("/start")
    @AllowedTo(Role.CLIENT)
    ResponseEntity<String> start(HttpServletRequest request) {
        if (!limiter.tryAcquire(1)) {
            throw AdmissionLimiter.overloaded();
        }
        try {
            String url = create(request);
            return LraHttp.text(201)
                    .header(HttpHeaders.LOCATION, url)
                    .header(LraHeaders.CONTEXT, url)
                    .body(url);
        } finally {
            limiter.release(1);
        }
    }

    private String create(HttpServletRequest request) {
        LraAccess access = LraAccess.of(request);
        String parentUrl = LraHttp.parameter(request, "ParentLRA");
        String parent = parentUrl.isBlank() ? null : LraIds.parse(parentUrl);
        long now = clock.millis();
        Lra lra = Lra.started(
                LraIds.next(parent),
                parent,
                LraHttp.parameter(request, "ClientID"),
                access.principal(),
                now,
                capped(LraHttp.deadline(request, now), now));
        if (parent == null) {
            return store.create(baseUrl(request), lra).url(lra.id());
        }
        LraTree nested = store.update(parent, tree -> {
            access.requireMayJoin(tree, parent);
            return LraRules.nest(tree, lra);
        });
        return nested.url(lra.id());
    }

    private String baseUrl(HttpServletRequest request) {
        String configured = settings.url();
        return configured != null
                ? configured
                : ServletUriComponentsBuilder.fromContextPath(request)
                        .path(LraSettings.PATH)
                        .toUriString();
    }

    private long capped(long deadline, long now) {
        return Math.min(deadline, now + settings.maxTimeLimit().toMillis());
    }

    @PutMapping("/{lra}/renew")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    ResponseEntity<String> renew(@PathVariable String lra, HttpServletRequest request) {
        String id = LraIds.parse(lra);
        long now = clock.millis();
        long deadline = capped(LraHttp.deadline(request, now), now);
        LraTree renewed = store.update(id, tree -> {
            LraAccess.of(request).requireMember(tree, id);
            return LraRules.renew(tree, id, deadline);
        });
        return LraHttp.text(200).body(renewed.url(id));
    }

    @PutMapping("/{lra}/close")
    @AllowedTo(Role.CLIENT)
    ResponseEntity<String> close(@PathVariable String lra, HttpServletRequest request) {
        Lra result = terminator.end(LraIds.parse(lra), LraRules::close, request);
        return respond(result, result.status().isClose(), "close", request);
    }

    @PutMapping("/{lra}/cancel")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    ResponseEntity<String> cancel(@PathVariable String lra, HttpServletRequest request) {
        Lra result = terminator.end(LraIds.parse(lra), LraRules::cancel, request);
        return respond(result, result.status().isCancel(), "cancel", request);
    }

    private static ResponseEntity<String> respond(
            Lra lra, boolean asRequested, String action, HttpServletRequest request) {
        if (asRequested) {
            return LraHttp.text(200).body(lra.status().wireName());
        }
        LraException conflict = LraException.wrongStatus(lra, action);
        // Narayana's client expects 404 for an ended LRA. After a 412 it overwrites the application's response body.
        if (lra.status().hasEnded() && request.getHeader(LraHeaders.API_VERSION) != null) {
            throw LraException.notFound(String.valueOf(conflict.getMessage()));
        }
        throw conflict;
    }
}

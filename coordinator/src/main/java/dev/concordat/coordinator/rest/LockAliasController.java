package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.LockView;
import dev.concordat.protocol.TimedLockRequest;
import io.swagger.v3.oas.annotations.Hidden;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/**
 * Serves the requests for one lock behind a proxy that decodes paths. A name in the query arrives unchanged, and a name in the
 * path may arrive as several segments.
 */
@RestController
@Tag(name = "Locks")
final class LockAliasController {

    private static final String SEGMENTS = "/v1/locks/{name}/{*rest}";

    private final LockController locks;

    LockAliasController(LockController locks) {
        this.locks = locks;
    }

    @PutMapping("/v1/lock")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    @Operation(operationId = "acquireLockByQuery", summary = "Acquire or renew a timed lock, named in the query")
    @ApiResponse(responseCode = "200", description = "the lock with its fencing token")
    LockView acquire(
            @RequestParam @Nullable String name, @RequestBody TimedLockRequest request, HttpServletRequest http) {
        return locks.acquire(valid(name), request, http);
    }

    @DeleteMapping("/v1/lock")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    @Operation(operationId = "releaseLockByQuery", summary = "Release a timed lock, named in the query")
    @ApiResponse(responseCode = "204", description = "released, or already free")
    void release(@RequestParam @Nullable String name, @RequestParam @Nullable String token, HttpServletRequest http) {
        locks.release(valid(name), token, http);
    }

    @GetMapping("/v1/lock")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    @Operation(operationId = "getLockByQuery", summary = "Show a lock, named in the query")
    @ApiResponse(responseCode = "200", description = "the lock")
    LockView get(@RequestParam @Nullable String name, HttpServletRequest http) {
        return locks.get(valid(name), http);
    }

    @Hidden
    @PutMapping(SEGMENTS)
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    LockView acquireBySegments(
            @PathVariable String name,
            @PathVariable String rest,
            @RequestBody TimedLockRequest request,
            HttpServletRequest http) {
        return locks.acquire(name + rest, request, http);
    }

    @Hidden
    @DeleteMapping(SEGMENTS)
    @ResponseStatus(HttpStatus.NO_CONTENT)
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    void releaseBySegments(
            @PathVariable String name,
            @PathVariable String rest,
            @RequestParam @Nullable String token,
            HttpServletRequest http) {
        locks.release(name + rest, token, http);
    }

    @Hidden
    @GetMapping(SEGMENTS)
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    LockView getBySegments(@PathVariable String name, @PathVariable String rest, HttpServletRequest http) {
        return locks.get(name + rest, http);
    }

    private static String valid(@Nullable String name) {
        return Identifiers.parse("the query parameter name", name == null ? "" : name, LockName::new)
                .value();
    }
}

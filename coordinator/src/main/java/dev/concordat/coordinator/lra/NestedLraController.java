package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Presents a nested LRA as a participant, for the {@code *NestedLRA} methods of Narayana's client. */
@RestController
@ConditionalOnLra
@RequestMapping(LraSettings.PATH + "/nested/{lra}")
final class NestedLraController {

    private final LraStore store;
    private final LraTerminator terminator;

    NestedLraController(LraStore store, LraTerminator terminator) {
        this.store = store;
        this.terminator = terminator;
    }

    @GetMapping("/status")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT, Role.VIEWER})
    ResponseEntity<String> status(@PathVariable String lra) {
        return respond(find(LraIds.parse(lra)));
    }

    @PutMapping("/complete")
    @AllowedTo(Role.CLIENT)
    ResponseEntity<String> complete(@PathVariable String lra, HttpServletRequest request) {
        return respond(terminator.end(LraIds.parse(lra), LraRules::close, request));
    }

    @PutMapping("/compensate")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    ResponseEntity<String> compensate(@PathVariable String lra, HttpServletRequest request) {
        return respond(terminator.end(LraIds.parse(lra), LraRules::cancel, request));
    }

    /** Only confirms that the LRA has ended. It is deleted with its top-level LRA, which may still cancel it. */
    @DeleteMapping("/forget")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    ResponseEntity<String> forget(@PathVariable String lra) {
        Lra found = find(LraIds.parse(lra));
        if (!found.status().hasEnded()) {
            throw LraException.wrongStatus(found, "forget");
        }
        return respond(found);
    }

    /** Responds to an unknown LRA with 410, as a participant does. */
    @ExceptionHandler
    ResponseEntity<String> handle(LraException rejection) {
        return LraHttp.text(rejection.status() == 404 ? 410 : rejection.status())
                .body(String.valueOf(rejection.getMessage()));
    }

    private Lra find(String id) {
        return store.read(id).lra(id);
    }

    private static ResponseEntity<String> respond(Lra lra) {
        String status = switch (lra.status()) {
            case ACTIVE -> "Active";
            case CLOSING -> "Completing";
            case CLOSED -> "Completed";
            case FAILED_TO_CLOSE -> "FailedToComplete";
            case CANCELLING -> "Compensating";
            case CANCELLED -> "Compensated";
            case FAILED_TO_CANCEL -> "FailedToCompensate";
        };
        return LraHttp.text(200).body(status);
    }
}

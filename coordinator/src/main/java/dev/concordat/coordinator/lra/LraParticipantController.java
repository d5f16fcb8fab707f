package dev.concordat.coordinator.lra;

import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.AllowedUrls;
import dev.concordat.coordinator.security.Role;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lets participants join an LRA, leave it, and change their links. */
@RestController
@ConditionalOnLra
@RequestMapping(LraSettings.PATH)
final class LraParticipantController {

    private final LraStore store;
    private final AllowedUrls allowed;
    private final InstantSource clock;

    LraParticipantController(LraStore store, AllowedUrls allowed, InstantSource clock) {
        this.store = store;
        this.allowed = allowed;
        this.clock = clock;
    }

    @PutMapping("/{lra}")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    ResponseEntity<String> join(@PathVariable String lra, HttpServletRequest request) throws IOException {
        String id = LraIds.parse(lra);
        LraAccess access = LraAccess.of(request);
        Links links = Links.parse(LraHttp.links(request)).checked(allowed);
        Participant joining = new Participant(
                UUID.randomUUID().toString(),
                id,
                access.principal(),
                links,
                LraHttp.participantData(request),
                Progress.INITIAL);
        long deadline = LraHttp.deadline(request, clock.millis());
        AtomicReference<@Nullable String> previousData = new AtomicReference<>();
        LraTree joined = store.update(id, tree -> {
            access.requireMayJoin(tree, id);
            Optional<Participant> existing = tree.findParticipant(id, links);
            existing.ifPresent(access::requireOwner);
            previousData.compareAndSet(null, existing.map(Participant::data).orElse(joining.data()));
            return LraRules.join(tree, joining, deadline);
        });
        Participant participant = joined.findParticipant(id, links).orElseThrow();
        String url = joined.recoveryUrl(participant);
        ResponseEntity.BodyBuilder response =
                LraHttp.text(200).header(HttpHeaders.LOCATION, url).header(LraHeaders.RECOVERY, url);
        String data = previousData.get();
        if (data != null && !data.isEmpty()) {
            response.header(LraHeaders.PARTICIPANT_DATA, data);
        }
        return response.body(url);
    }

    @PutMapping("/{lra}/remove")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    ResponseEntity<String> leave(@PathVariable String lra, HttpServletRequest request) throws IOException {
        String id = LraIds.parse(lra);
        String reference = LraHttp.links(request);
        LraTree before = store.read(id);
        LraRules.requireActive(before, id, "leave");
        Participant leaving = before.participantsOf(id)
                .filter(participant -> reference.equals(before.recoveryUrl(participant))
                        || reference.equals(participant.links().identity()))
                .findFirst()
                .or(() -> before.findParticipant(id, Links.parse(reference)))
                .orElseThrow(() -> LraException.invalid(
                        "No such participant is enlisted: send the links with which it joined, or its recovery URL."));
        LraAccess.of(request).requireOwner(leaving);
        store.update(id, tree -> LraRules.leave(tree, leaving));
        return LraHttp.text(200).body("");
    }

    @GetMapping("/recovery/{lra}/{participant}")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    ResponseEntity<String> links(
            @PathVariable String lra, @PathVariable String participant, HttpServletRequest request) {
        String id = LraIds.parse(lra);
        Participant found = store.read(id).participant(id, participant);
        LraAccess.of(request).requireOwner(found);
        return LraHttp.text(200).body(found.links().toHeader());
    }

    @PutMapping("/recovery/{lra}/{participant}")
    @AllowedTo({Role.CLIENT, Role.PARTICIPANT})
    ResponseEntity<String> replaceLinks(
            @PathVariable String lra, @PathVariable String participant, HttpServletRequest request) throws IOException {
        String id = LraIds.parse(lra);
        Links links = Links.parse(LraHttp.links(request)).checked(allowed);
        if (links.urls().isEmpty()) {
            throw LraException.invalid("The request has no links: send the new ones as in a join.");
        }
        LraTree moved = store.update(id, tree -> {
            Participant moving = tree.participant(id, participant);
            LraAccess.of(request).requireOwner(moving);
            return LraRules.update(tree, moving, links, "");
        });
        return LraHttp.text(200).body(moved.recoveryUrl(moved.participant(id, participant)));
    }
}

package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.runtime.ReservedNames;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Reply;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.LeaseView;
import dev.concordat.protocol.ParticipantName;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Registers, renews, removes and lists the leases of participant instances. */
@RestController
@RequestMapping("/v1/participants")
@Tag(name = "Participants")
final class ParticipantController {

    private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    private final Coordinator coordinator;
    private final Identifiers identifiers;
    private final BranchRequestConverter branchConverter;
    private final ClusterId cluster;
    private final InstantSource clock;
    private final ViewMapper viewMapper;

    ParticipantController(
            Coordinator coordinator,
            Identifiers identifiers,
            BranchRequestConverter branchConverter,
            ClusterId cluster,
            InstantSource clock,
            ViewMapper viewMapper) {
        this.coordinator = coordinator;
        this.identifiers = identifiers;
        this.branchConverter = branchConverter;
        this.cluster = cluster;
        this.clock = clock;
        this.viewMapper = viewMapper;
    }

    @PutMapping("/{name}/instances/{instance}")
    @AllowedTo(Role.PARTICIPANT)
    @Operation(
            operationId = "register",
            summary = "Register an instance or renew its lease",
            description =
                    "The default ttl is PT15S; renew it every PT5S. With a channel the instance polls for its orders; without one it receives callbacks at its url.")
    @ApiResponse(responseCode = "200", description = "the lease")
    LeaseView register(
            @PathVariable String name,
            @PathVariable String instance,
            @RequestBody LeaseRequest request,
            HttpServletRequest http) {
        ParticipantName participant = requireRegistrable(name, http);
        String id = identifiers.instance(instance);
        String url = Objects.requireNonNullElse(request.url(), "");
        Command.Register registration = new Command.Register(
                participant,
                id,
                request.channel() == null ? branchConverter.requireAllowedUrl("The url", url) : url,
                Objects.requireNonNullElse(request.ttl(), DEFAULT_TTL),
                request.channel(),
                Objects.requireNonNullElse(request.databases(), List.of()));
        Reply.Leased leased = Rejections.expect(Reply.Leased.class, coordinator.register(registration));
        return viewMapper.of(
                leased.instance(), cluster, coordinator.applied().table().lostUntil(), coordinator.leaderUrl());
    }

    @DeleteMapping("/{name}/instances/{instance}")
    @AllowedTo(Role.PARTICIPANT)
    @Operation(operationId = "deregister", summary = "Remove an instance")
    @ApiResponse(responseCode = "204", description = "the instance is no longer registered")
    ResponseEntity<Void> deregister(@PathVariable String name, @PathVariable String instance, HttpServletRequest http) {
        coordinator.deregister(requireRegistrable(name, http), identifiers.instance(instance));
        return ResponseEntity.noContent().build();
    }

    @GetMapping
    @AllowedTo({Role.PARTICIPANT, Role.VIEWER})
    @Operation(
            operationId = "participants",
            summary = "List participants, their instances and their unacknowledged decisions")
    @ApiResponse(responseCode = "200", description = "all participants")
    ParticipantsView participants(HttpServletRequest http) {
        return ParticipantsView.of(coordinator.read(), clock.instant()).visibleTo(Callers.of(http));
    }

    private ParticipantName requireRegistrable(String name, HttpServletRequest http) {
        ParticipantName participant = identifiers.participant(name);
        if (ReservedNames.contains(participant)) {
            throw Problem.INVALID_REQUEST.because(
                    "The participant " + name + " is the coordinator itself: choose another name.");
        }
        Requesters.participant(http, participant);
        return participant;
    }
}

package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.runtime.Polls;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.ClientConnection;
import dev.concordat.coordinator.web.LongPolls;
import dev.concordat.protocol.CutOrder;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PollRequest;
import dev.concordat.protocol.PollResponse;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Serves the long polls by which instances receive prepare, commit and abort. */
@RestController
@Tag(name = "Participants")
final class PollController {

    private final Polls polls;
    private final LongPolls longPolls;

    PollController(Polls polls, LongPolls longPolls) {
        this.polls = polls;
        this.longPolls = longPolls;
    }

    @PostMapping(PollRequest.PATH)
    @AllowedTo(Role.PARTICIPANT)
    @Operation(
            operationId = "poll",
            summary = "Report results and wait for the next order",
            description =
                    "For instances that registered with a channel. The timeout is at most PT10S; without one the request only reports results.")
    @ApiResponse(responseCode = "200", description = "the next order, if there is one")
    PollResponse poll(@RequestBody PollRequest request, HttpServletRequest http) {
        Requesters.participant(http, new ParticipantName(request.participant()));
        boolean consents = CutOrder.CONSENT.equals(http.getHeader(CutOrder.CONSENT_HEADER));
        // A poll beyond the limit does not wait, and its rejection has to reach the metrics and the throttling.
        boolean waits = request.timeout() != null && !polls.isFull();
        if (waits && longPolls.tryDefer(http, isClosed -> polls.poll(request, consents, isClosed))) {
            return new PollResponse(null);
        }
        return polls.poll(request, consents, () -> ClientConnection.isClosed(http));
    }
}

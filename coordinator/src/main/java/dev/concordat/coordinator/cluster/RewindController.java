package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.action.OperatorActionLog;
import dev.concordat.coordinator.action.Operators;
import dev.concordat.coordinator.runtime.Coordinator;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.request.Parameters;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.Limits;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Lets an operator move log time back after a wrong clock has pushed it ahead. */
@RestController
@Tag(name = "Operators")
final class RewindController {

    private static final Logger LOGGER = LoggerFactory.getLogger(RewindController.class);

    /** Covers the ids that are created, and reported as forgotten, while the entry is being replicated. */
    private static final Duration MIN_MARGIN = Duration.ofSeconds(10);

    private final Coordinator coordinator;
    private final OperatorActionLog actionLog;
    private final InstantSource clock;

    RewindController(Coordinator coordinator, OperatorActionLog actionLog, InstantSource clock) {
        this.actionLog = actionLog;
        this.coordinator = coordinator;
        this.clock = clock;
    }

    /**
     * The time of the cluster after a rewind.
     *
     * @param closed the periods in which new transactions are rejected
     */
    record RewindView(Instant logTime, List<ClosedPeriodView> closed) {}

    record ClosedPeriodView(Instant from, Instant until) {}

    @PostMapping("/v1/cluster/rewind")
    @Operation(
            operationId = "rewindTime",
            summary = "Move log time back to the corrected clock",
            description = "Has no effect unless log time is ahead. Forgotten transactions stay forgotten, and fencing"
                    + " tokens do not fall.")
    @ApiResponse(responseCode = "200", description = "log time is not ahead")
    RewindView rewind(
            @RequestBody RewindRequest body, @RequestParam @Nullable String reason, HttpServletRequest request) {
        String operator = Callers.requireOperator(request).name();
        Command.RewindTime command = new Command.RewindTime(
                LogTime.ZERO.plus(Duration.between(Instant.EPOCH, body.now())),
                body.wrongFor(),
                Objects.requireNonNullElse(body.margin(), Limits.MAX_AHEAD),
                operator,
                Parameters.parseOptional("reason", reason, Texts::sanitizeReason));
        return actionLog.recordingFailure(
                Operators.action(request, "rewind-time", null, reason), () -> rewind(command));
    }

    private RewindView rewind(Command.RewindTime command) {
        validate(command);
        CoordinatorState state = coordinator.rewind(command);
        if (state.now().instant().isAfter(clock.instant().plus(MIN_MARGIN))) {
            throw Problem.UNAVAILABLE.because("Log time is still ahead, because the leader's clock did not confirm the"
                    + " request. Check the clocks of all nodes, and retry with the current time.");
        }
        LOGGER.atInfo()
                .addKeyValue("operator", command.operator())
                .addKeyValue("reason", command.reason())
                .addKeyValue("log-time", state.now().instant())
                .log("An operator has rewound log time");
        return new RewindView(
                state.now().instant(),
                state.closed().stream()
                        .filter(period -> state.now().isBefore(period.until()))
                        .map(period -> new ClosedPeriodView(
                                period.from().instant(), period.until().instant()))
                        .toList());
    }

    private void validate(Command.RewindTime command) {
        if (command.wrongFor().isNegative() || command.margin().compareTo(MIN_MARGIN) < 0) {
            throw Problem.INVALID_REQUEST.because("wrongFor must not be negative, and margin must be at least 10s.");
        }
        if (!command.isConfirmedBy(new LogTime(clock.millis()))) {
            throw Problem.INVALID_REQUEST.because("The nodes' clocks show " + clock.instant() + ", which differs from"
                    + " now by more than a minute. Correct the clocks, wait ten seconds, and send the current time.");
        }
        CoordinatorState state = coordinator.applied();
        LogTime opening = command.now().plus(command.margin());
        if (opening.isBefore(state.horizon())
                && state.now().minus(command.wrongFor()).isBefore(opening)) {
            throw Problem.INVALID_REQUEST.because("With this wrongFor, the cluster would stay closed until "
                    + state.horizon().instant() + ". It means how long the clock was wrong, not by how much."
                    + " If it is correct, a rewind cannot help: wait until then.");
        }
    }
}

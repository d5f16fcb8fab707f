package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.log.TypedRelay;
import dev.concordat.coordinator.observability.CoordinatorMetric;
import dev.concordat.coordinator.security.AllowedTo;
import dev.concordat.coordinator.security.Role;
import dev.concordat.coordinator.web.auth.Callers;
import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.coordinator.web.request.Identifiers;
import dev.concordat.protocol.CutRequest;
import dev.concordat.protocol.CutResult;
import dev.concordat.protocol.CutView;
import dev.concordat.protocol.GateRequest;
import dev.concordat.protocol.GateView;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Serves cuts, and the gates of cuts that span several clusters. */
@RestController
@Tag(name = "Cuts")
final class CutController {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration MAX_OPERATOR_TIMEOUT = Duration.ofHours(1);

    private final TypedRelay<CutCall, CutCall.Response> leader;
    private final Counter served;
    private final Counter failed;

    CutController(TypedRelay<CutCall, CutCall.Response> leader, MeterRegistry meters) {
        this.leader = leader;
        this.served = CoordinatorMetric.CUTS_SERVED.counter(meters);
        this.failed = CoordinatorMetric.CUTS_FAILED.counter(meters);
    }

    @PostMapping(CutRequest.PATH)
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "takeCut",
            summary = "Take consistent snapshots of the participants' databases",
            description =
                    "The timeout is PT30S by default, and is reduced to PT5M, or PT1H for operators. Only operators create restore points.")
    @ApiResponse(responseCode = "200", description = "the snapshots")
    CutView take(@RequestBody CutRequest request, HttpServletRequest http) {
        boolean operator = Callers.of(http).isOperator();
        if (request.restorePoint() != null && !operator) {
            throw Problem.FORBIDDEN.because(
                    "Only an operator may create restore points: send an operator's token or certificate.");
        }
        Duration timeout = Collections.min(List.of(
                Objects.requireNonNullElse(request.timeout(), DEFAULT_TIMEOUT),
                operator ? MAX_OPERATOR_TIMEOUT : MAX_TIMEOUT));
        CutCall.Response response = require(new CutCall.Take(
                request.participants(),
                timeout,
                request.pin(),
                Objects.requireNonNullElse(request.gates(), List.of()),
                request.restorePoint()));
        served.increment();
        return Objects.requireNonNull(response.cut());
    }

    @DeleteMapping(CutRequest.PATH + "/{cut}")
    @AllowedTo(Role.CLIENT)
    @ResponseStatus(HttpStatus.NO_CONTENT)
    @Operation(operationId = "releaseCut", summary = "Release a reader's snapshots")
    @ApiResponse(responseCode = "204", description = "released, or not known")
    void release(@PathVariable String cut) {
        var unused = leader.send(new CutCall.Release(id(cut))).orElseThrow(CutController::noLeader);
    }

    @PostMapping(CutResult.PATH)
    @AllowedTo(Role.PARTICIPANT)
    @Operation(operationId = "reportCut", summary = "Report the result of a snapshot or restore-point order")
    @ApiResponse(responseCode = "200", description = "whether the snapshots are still needed")
    CutResult.Receipt report(@RequestBody CutResult result, HttpServletRequest http) {
        if (!Callers.of(http).mayActAs(result.participant())) {
            throw Problem.FORBIDDEN.because(
                    "A participant may report only its own snapshots: send the token or certificate that has its name.");
        }
        return new CutResult.Receipt(leader.send(new CutCall.Report(result))
                        .orElseThrow(CutController::noLeader)
                        .failure()
                == null);
    }

    @PutMapping(GateRequest.PATH + "/{gate}")
    @AllowedTo(Role.CLIENT)
    @Operation(
            operationId = "closeGate",
            summary = "Hold back commits while another cluster takes a cut",
            description = "The gate opens when a commit has waited for 250 ms, or after 2 s.")
    @ApiResponse(responseCode = "200", description = "closed, and all earlier commits are visible")
    GateView closeGate(@PathVariable String gate, @RequestBody GateRequest request) {
        return Objects.requireNonNull(
                require(new CutCall.CloseGate(id(gate), request.participants())).gate());
    }

    @DeleteMapping(GateRequest.PATH + "/{gate}")
    @AllowedTo(Role.CLIENT)
    @ResponseStatus(HttpStatus.NO_CONTENT)
    @Operation(
            operationId = "openGate",
            summary = "Open and validate a gate",
            description = "After any other response than 204, the cut must not be used.")
    @ApiResponse(responseCode = "204", description = "no commit of the participants was decided since the gate closed")
    void openGate(@PathVariable String gate, @RequestParam(required = false) @Nullable String token) {
        require(new CutCall.OpenGate(id(gate), token));
    }

    private static String id(String text) {
        return Identifiers.parse("the id in the path", text, CutBodyReaders::id);
    }

    private CutCall.Response require(CutCall call) {
        Optional<CutCall.Response> response = leader.send(call);
        if (response.isPresent() && response.get().failure() == null) {
            return response.get();
        }
        failed.increment();
        throw response.map(CutCall.Response::failure)
                .map(Problem.CUT_UNAVAILABLE::because)
                .orElseGet(CutController::noLeader);
    }

    private static ProblemException noLeader() {
        return Problem.UNAVAILABLE.because("No leader could be reached: try again after the failover.");
    }
}

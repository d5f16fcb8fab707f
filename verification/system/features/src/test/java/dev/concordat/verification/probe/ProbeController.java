package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Step.Response;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The endpoint through which the probe's services call each other. */
@RestController
class ProbeController {

    private final Interpreter interpreter;
    private final AsyncTaskExecutor executor;

    ProbeController(Interpreter interpreter, AsyncTaskExecutor executor) {
        this.interpreter = interpreter;
        this.executor = executor;
    }

    @PostMapping("/probe/{run}/{unit}")
    Object handle(
            @PathVariable("run") String run,
            @PathVariable("unit") int unit,
            @RequestHeader(name = FaultInjectingProxy.DISCARDED, required = false) @Nullable String inVain,
            HttpServletRequest request) {
        URI seen = URI.create(request.getContextPath() + "/seen");
        RunRecorder runRecorder = Runs.of(run);
        Step.Call call = runRecorder.callOf(unit);
        return switch (call.handler()) {
            case PLAIN -> work(runRecorder, call, unit, inVain != null, seen);
            case CALLABLE -> (Callable<Object>) () -> work(runRecorder, call, unit, inVain != null, seen);
            case FUTURE ->
                CompletableFuture.supplyAsync(() -> work(runRecorder, call, unit, inVain != null, seen), executor);
        };
    }

    @GetMapping("/seen")
    String seen() {
        return "seen";
    }

    ResponseEntity<String> work(RunRecorder runRecorder, Step.Call call, int number, boolean inVain, URI seen) {
        Unit unit = runRecorder.open(runRecorder.unit(number), Unit.Kind.CALL, "execution, answers " + call.response());
        try {
            interpreter.run(call.steps(), unit, runRecorder);
            ResponseEntity<String> response = respond(call.response(), seen);
            if (inVain) {
                runRecorder.failed(unit, new PlannedException("nobody gets the answer"));
            } else {
                runRecorder.ended(unit);
            }
            return response;
        } catch (RuntimeException e) {
            if (call.response() == Response.SWALLOWED && !inVain) {
                runRecorder.ended(unit);
                return ResponseEntity.ok("swallowed");
            }
            runRecorder.failed(unit, e);
            throw e;
        }
    }

    private static ResponseEntity<String> respond(Response response, URI seen) {
        return switch (response) {
            case DONE, SWALLOWED -> ResponseEntity.ok("done");
            case FAILED -> throw new PlannedException("end of a call");
            case CONFLICT -> throw new ResponseStatusException(HttpStatus.CONFLICT, "end of a call");
            case SEE_OTHER ->
                ResponseEntity.status(HttpStatus.SEE_OTHER).location(seen).build();
        };
    }
}

package dev.concordat.verification.responses.app;

import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

/** Runs one program at a time, and then returns what its handler has observed. */
@RestController
class ProgramController {

    private final BlockingQueue<List<Observation>> traces = new LinkedBlockingQueue<>();

    private final RecordedWork work = new RecordedWork();
    private final FailedSends failedSends;

    ProgramController(FailedSends failedSends) {
        this.failedSends = failedSends;
    }

    private static final class BusinessException extends RuntimeException {}

    @RequestMapping("/run")
    @Nullable
    Object run(
            @RequestHeader(name = "X-Steps", defaultValue = "") String program,
            HttpServletRequest request,
            HttpServletResponse response) {
        work.enlist();
        List<HandlerStep> steps = HandlerStep.parse(program);
        List<Observation> trace = new ArrayList<>();
        HandlerInterpreter interpreter = new HandlerInterpreter(request, response);
        try {
            steps.forEach(step -> trace.add(interpreter.run(step)));
        } finally {
            traces.add(trace);
        }
        return steps.isEmpty() ? null : result(steps.getLast());
    }

    private @Nullable Object result(HandlerStep last) {
        return switch (last.action()) {
            case RETURN_STRING -> "returned";
            case RETURN_OBJECT -> object();
            case RETURN_RESOURCE -> new ByteArrayResource(Payloads.content(last.number()));
            case RETURN_STREAM -> (StreamingResponseBody) out -> out.write(Payloads.content(last.number()));
            case THROW ->
                throw last.argument().equals("handled")
                        ? new BusinessException()
                        : new IllegalStateException("planned");
            default -> null;
        };
    }

    @RequestMapping("/trace")
    @Nullable
    List<Observation> trace() throws InterruptedException {
        return traces.poll(1, TimeUnit.MINUTES);
    }

    /** Also serves as the readiness probe, because the actuator would slow the startup. */
    @RequestMapping({"/text", "/actuator/health/readiness"})
    String text() {
        return Payloads.INCLUDED;
    }

    @RequestMapping("/aftermath")
    Aftermath aftermath() {
        return new Aftermath(work.take(), failedSends.take());
    }

    @RequestMapping("/object")
    Map<String, String> object() {
        return Map.of("name", "Zoë");
    }

    @ExceptionHandler(BusinessException.class)
    ResponseEntity<String> conflict() {
        return ResponseEntity.status(409).body("conflict");
    }

    /** Unlike Spring Boot's error page, it has no timestamp and needs no converter. The header makes it the more specific mapping. */
    @RequestMapping(path = "/failure", headers = "Host")
    void failure(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String page = "error " + request.getAttribute(RequestDispatcher.ERROR_STATUS_CODE);
        response.setContentType("text/plain;charset=UTF-8");
        response.getOutputStream().write(page.getBytes(StandardCharsets.UTF_8));
    }
}

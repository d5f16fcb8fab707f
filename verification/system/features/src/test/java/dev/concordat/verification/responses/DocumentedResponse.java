package dev.concordat.verification.responses;

import dev.concordat.verification.responses.app.Action;
import dev.concordat.verification.responses.app.Action.Kind;
import dev.concordat.verification.responses.app.HandlerStep;
import dev.concordat.verification.responses.app.Observation;
import dev.concordat.verification.responses.app.Payloads;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Predicts a response in a global transaction from the manual's rules. Where the container is no reference, because one of the
 * {@link Differences} applies, the response must be this one. A body has one character per byte.
 */
final class DocumentedResponse {

    private final Container container;
    private final StringBuilder body = new StringBuilder();
    private final List<String> notes = new ArrayList<>();

    /** The texts of which Spring MVC appends one. Its choice of a charset is not predicted. */
    private List<String> endings = List.of("");

    private int status = 200;
    private String type = "";
    private long declared = -1;
    private boolean flushed;
    private boolean complete;

    /** Whether a redirect or {@code sendError} has made the response final. */
    private boolean replaced;

    /** Whether the container sends an error page, and so decides about the headers and about further output. */
    private boolean errorPage;

    private boolean failsWhenSent;

    private DocumentedResponse(Container container) {
        this.container = container;
    }

    /** Returns the state at a mismatch's position. Of the handler's trace, it uses only the exceptions and the charsets. */
    static DocumentedResponse at(int position, Comparison run) {
        List<HandlerStep> steps = run.program().steps();
        boolean sent = position == steps.size();
        DocumentedResponse response = new DocumentedResponse(run.server().container());
        for (int i = 0; i < Math.min(position + 1, steps.size()); i++) {
            Observation seen = run.inside().trace().get(i);
            Kind kind = steps.get(i).action().kind();
            if (seen.exception().isEmpty() && (sent || (kind != Kind.RETURN && kind != Kind.THROW))) {
                response.apply(steps.get(i), seen.charset());
            }
        }
        if (sent && !run.program().method().equals("HEAD")) {
            response.send();
        }
        return response;
    }

    /** Whether the container replaces the response with an error after the call has ended. */
    boolean failsWhenSent() {
        return failsWhenSent;
    }

    boolean hasErrorPage() {
        return errorPage;
    }

    int status() {
        return status;
    }

    boolean isComplete() {
        return complete;
    }

    /** Returns the values of the header that the steps set. */
    String notes() {
        return String.join(",", notes);
    }

    boolean hasBody(String received, String method) {
        if (method.equals("HEAD") || status == 204 || status == 304) {
            return received.isEmpty();
        }
        return endings.stream().anyMatch(ending -> received.equals(body + ending));
    }

    private void apply(HandlerStep step, String charset) {
        boolean unhandled = step.action() == Action.THROW && step.argument().equals("unhandled");
        if (errorPage && step.action().kind() != Kind.HEADER) {
            endings = List.of("error " + status, "");
        }
        if (errorPage || (replaced && !unhandled)) {
            return;
        }
        switch (step.action().kind()) {
            case HEADER -> setHeader(step);
            case WRITE -> {
                Payloads.parts(step, Charset.forName(charset)).forEach(this::write);
                // Spring 6 flushes the value of an included handler.
                flushed |= step.action() == Action.INCLUDE && container.boot().startsWith("3.");
            }
            case FLUSH -> flushed = true;
            case CLOSE -> close();
            case REPLACE -> replace(step);
            case RETURN -> render(step.action(), step);
            case THROW -> {
                if (unhandled) {
                    sendError(500);
                } else {
                    end(409, inAnyCharset("conflict"));
                }
            }
        }
    }

    private void setHeader(HandlerStep step) {
        if (complete && !(step.action() == Action.STATUS && step.number() >= 400)) {
            return;
        }
        switch (step.action()) {
            case STATUS -> status = step.number();
            case CONTENT_TYPE, CONTENT_TYPE_HEADER -> type = step.argument();
            case LENGTH, LENGTH_HEADER -> declare(step.number());
            case SET_HEADER -> {
                notes.clear();
                notes.add(step.argument());
            }
            case ADD_HEADER, INT_HEADER -> notes.add(step.argument());
            default -> {}
        }
    }

    private void declare(int length) {
        declared = flushed ? declared : length;
        write("");
    }

    private void write(String part) {
        if (!complete) {
            body.append(part);
            flushed |= body.length() > container.bufferSize();
            if (declared > 0 && body.length() == declared) {
                close();
            }
        }
    }

    private void close() {
        flushed = true;
        complete = true;
    }

    private void resetBuffer() {
        body.setLength(0);
        endings = List.of("");
        declared = flushed ? -1 : declared;
        flushed = false;
        complete = false;
    }

    private void replace(HandlerStep step) {
        resetBuffer();
        switch (step.action()) {
            case RESET -> {
                status = 200;
                type = container == Container.UNDERTOW ? type : "";
                declared = -1;
                notes.clear();
            }
            case FORWARD -> {
                render(step.argument().equals("/text") ? Action.INCLUDE : Action.RETURN_OBJECT, step);
                close();
            }
            case SEND_ERROR -> sendError(step.number());
            case REDIRECT -> end(302, List.of(""));
            default -> {}
        }
    }

    private void render(Action value, HandlerStep step) {
        if (value == Action.RETURN_STRING) {
            declare("returned".length());
        }
        if (value == Action.RETURN_OBJECT && !type.isEmpty() && !type.equals("application/json")) {
            if (!flushed) {
                sendError(500);
            }
        } else if (!complete) {
            endings = switch (value) {
                case INCLUDE -> inAnyCharset("included");
                case RETURN_STRING -> inAnyCharset("returned");
                case RETURN_OBJECT -> inAnyCharset("{\"name\":\"Zoë\"}");
                default -> List.of(Payloads.ascii(step.number()));
            };
        }
    }

    private static List<String> inAnyCharset(String text) {
        return Stream.of(StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16BE)
                .map(charset -> new String(text.getBytes(charset), StandardCharsets.ISO_8859_1))
                .toList();
    }

    private void send() {
        boolean lacksBody = declared > 0 && body.isEmpty() && endings.equals(List.of(""));
        failsWhenSent = container.isJetty() && lacksBody && !replaced && status != 204 && status != 304;
        if (failsWhenSent) {
            sendError(500);
        }
    }

    private void sendError(int code) {
        end(code, List.of("error " + code));
        errorPage = code >= 400;
    }

    private void end(int code, List<String> pages) {
        resetBuffer();
        status = code;
        endings = pages;
        replaced = true;
        close();
    }
}

package dev.concordat.verification.responses.app;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.util.Locale;

/** Applies steps to a response, and observes it after each. */
final class HandlerInterpreter {

    private static final String HEADER = "X-Note";

    private final HttpServletRequest request;
    private final HttpServletResponse response;
    private long written;
    private long declared = -1;
    private boolean ended;
    private boolean hasWriter;

    HandlerInterpreter(HttpServletRequest request, HttpServletResponse response) {
        this.request = request;
        this.response = response;
    }

    Observation run(HandlerStep step) {
        String exception = "";
        try {
            apply(step);
        } catch (IOException | ServletException | RuntimeException e) {
            exception = e.getClass().getName();
        }
        ended |= declared > 0 && written == declared;
        return new Observation(
                exception,
                response.isCommitted(),
                response.getStatus(),
                String.valueOf(response.getCharacterEncoding()).toUpperCase(Locale.ROOT),
                String.join(",", response.getHeaders(HEADER)),
                written,
                declared,
                hasWriter,
                ended);
    }

    private void apply(HandlerStep step) throws IOException, ServletException {
        String argument = step.argument();
        switch (step.action()) {
            case STATUS -> response.setStatus(step.number());
            case CONTENT_TYPE -> response.setContentType(argument);
            case CONTENT_TYPE_HEADER -> response.setHeader("Content-Type", argument);
            case CHARSET -> response.setCharacterEncoding(argument);
            case LOCALE -> response.setLocale(Locale.forLanguageTag(argument));
            case SET_HEADER -> response.setHeader(HEADER, argument);
            case ADD_HEADER -> response.addHeader(HEADER, argument);
            case INT_HEADER -> response.addIntHeader(HEADER, step.number());
            case DATE_HEADER -> response.setDateHeader("Last-Modified", step.number() * 1000L);
            case COOKIE -> response.addCookie(new Cookie("flavour", argument));
            case ATTACHMENT -> response.setHeader("Content-Disposition", "attachment; filename=" + argument);
            case LENGTH -> declare(step, () -> response.setContentLength(step.number()));
            case LENGTH_HEADER -> declare(step, () -> response.setHeader("Content-Length", argument));
            case BYTES -> writeBytes(step.number(), Integer.MAX_VALUE);
            case BYTES_IN_PARTS -> writeBytes(step.number(), Payloads.PART);
            case SINGLE_BYTES -> writeSingleBytes(step.number());
            case CHARS -> writeText(Payloads.ascii(step.number()), Integer.MAX_VALUE);
            case CHARS_IN_PARTS -> writeText(Payloads.ascii(step.number()), Payloads.PART);
            case TEXT -> writeText(Payloads.TEXT.repeat(step.number()), Integer.MAX_VALUE);
            case EMOJI -> writeText(Payloads.EMOJI, Integer.MAX_VALUE);
            case INCLUDE -> {
                request.getRequestDispatcher("/text").include(request, response);
                written += Payloads.INCLUDED.length();
            }
            case FLUSH -> flush(argument);
            case CLOSE -> {
                (argument.equals("writer") ? writer() : response.getOutputStream()).close();
                ended = true;
            }
            case RESET -> {
                response.reset();
                hasWriter = false;
                written = 0;
                declared = -1;
            }
            case RESET_BUFFER -> {
                response.resetBuffer();
                written = 0;
            }
            case SEND_ERROR -> {
                response.sendError(step.number());
                endWithoutBody();
            }
            case REDIRECT -> {
                response.sendRedirect(argument);
                endWithoutBody();
            }
            case FORWARD -> {
                request.getRequestDispatcher(argument).forward(request, response);
                endWithoutBody();
            }
            case RETURN_STRING, RETURN_OBJECT, RETURN_RESOURCE, RETURN_STREAM, THROW -> {}
        }
    }

    private void endWithoutBody() {
        ended = true;
        declared = -1;
    }

    private void declare(HandlerStep step, Runnable declaration) {
        boolean tooLate = response.isCommitted();
        declaration.run();
        declared = tooLate ? declared : step.number();
    }

    private void writeBytes(int size, int part) throws IOException {
        OutputStream stream = response.getOutputStream();
        byte[] content = Payloads.content(size);
        count(size);
        for (long offset = 0; offset < size; offset += part) {
            stream.write(content, (int) offset, (int) Math.min(part, size - offset));
        }
    }

    private void writeSingleBytes(int size) throws IOException {
        OutputStream stream = response.getOutputStream();
        count(size);
        for (int i = 0; i < size; i++) {
            stream.write(i);
        }
    }

    private void writeText(String text, int part) throws IOException {
        PrintWriter writer = writer();
        count(text.getBytes(Charset.forName(response.getCharacterEncoding())).length);
        for (long offset = 0; offset < text.length(); offset += part) {
            writer.write(text, (int) offset, (int) Math.min(part, text.length() - offset));
        }
    }

    private PrintWriter writer() throws IOException {
        PrintWriter writer = response.getWriter();
        hasWriter = true;
        return writer;
    }

    private void count(int bytes) {
        written += ended ? 0 : bytes;
    }

    private void flush(String target) throws IOException {
        switch (target) {
            case "stream" -> response.getOutputStream().flush();
            case "writer" -> writer().flush();
            default -> response.flushBuffer();
        }
    }
}

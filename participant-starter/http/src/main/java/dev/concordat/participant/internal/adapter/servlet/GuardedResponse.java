package dev.concordat.participant.internal.adapter.servlet;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.nio.charset.Charset;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ignores the application's changes to the status and the headers where a container does: during an include, and once the response
 * is complete. The container cannot do that itself, because it has not received the withheld response.
 *
 * <p>A flush alone changes nothing here, so that a handler that fails halfway through its body can still respond with an error.
 */
final class GuardedResponse extends HttpServletResponseWrapper {

    private final BufferedResponse buffer;
    private volatile BooleanSupplier including = () -> false;
    private volatile boolean ended;

    GuardedResponse(BufferedResponse buffer) {
        super(buffer);
        this.buffer = buffer;
    }

    void watchIncludes(BooleanSupplier including) {
        this.including = including;
    }

    boolean isIncluding() {
        return including.getAsBoolean();
    }

    /** Completes the response. Unlike after a close, {@link #resetBuffer} does not reopen it. */
    void end() {
        ended = true;
        buffer.closeBody();
    }

    boolean isEnded() {
        return ended;
    }

    void cancelEnd() {
        ended = false;
    }

    /** Once the container has the error, it decides: Jetty still sends a header that is set after {@code sendError}. */
    private boolean acceptsHeaders() {
        return buffer.isReleased() || (!buffer.isComplete() && !isIncluding());
    }

    @Override
    public boolean isCommitted() {
        return buffer.isComplete() || super.isCommitted();
    }

    @Override
    public void resetBuffer() {
        if (!ended) {
            super.resetBuffer();
        }
    }

    @Override
    public void reset() {
        if (!ended && !isIncluding()) {
            super.reset();
        }
    }

    /** Allows an error after a close, because try-with-resources closes the body before a {@code catch} block reports the failure. */
    @Override
    public void setStatus(int status) {
        if (acceptsHeaders() || (status >= SC_BAD_REQUEST && !ended && !isIncluding())) {
            super.setStatus(status);
        }
    }

    /** Allows a removal after a close, because Spring MVC removes the content type before it resets the body for an error. */
    @Override
    public void setHeader(String name, @Nullable String value) {
        if (acceptsHeaders() || (value == null && !ended)) {
            super.setHeader(name, value);
        }
    }

    @Override
    public void addHeader(String name, @Nullable String value) {
        if (acceptsHeaders()) {
            super.addHeader(name, value);
        }
    }

    @Override
    public void setIntHeader(String name, int value) {
        if (acceptsHeaders()) {
            super.setIntHeader(name, value);
        }
    }

    @Override
    public void addIntHeader(String name, int value) {
        if (acceptsHeaders()) {
            super.addIntHeader(name, value);
        }
    }

    @Override
    public void setDateHeader(String name, long value) {
        if (acceptsHeaders()) {
            super.setDateHeader(name, value);
        }
    }

    @Override
    public void addDateHeader(String name, long value) {
        if (acceptsHeaders()) {
            super.addDateHeader(name, value);
        }
    }

    @Override
    public void addCookie(Cookie cookie) {
        if (acceptsHeaders()) {
            super.addCookie(cookie);
        }
    }

    @Override
    public void setContentType(@Nullable String type) {
        if (acceptsHeaders()) {
            super.setContentType(type);
        }
    }

    @Override
    public void setContentLength(int length) {
        if (acceptsHeaders()) {
            super.setContentLength(length);
        }
    }

    @Override
    public void setContentLengthLong(long length) {
        if (acceptsHeaders()) {
            super.setContentLengthLong(length);
        }
    }

    @Override
    public void setLocale(@Nullable Locale locale) {
        if (acceptsHeaders()) {
            super.setLocale(locale);
        }
    }

    @Override
    @SuppressWarnings("PreferCharsetOverload") // That overload needs Servlet 6.1, and Spring Boot 3.5 has 6.0.
    public void setCharacterEncoding(@Nullable String charset) {
        if (acceptsHeaders()) {
            super.setCharacterEncoding(charset);
        }
    }

    @Override
    public void setCharacterEncoding(@Nullable Charset charset) {
        setCharacterEncoding(charset == null ? null : charset.name());
    }
}

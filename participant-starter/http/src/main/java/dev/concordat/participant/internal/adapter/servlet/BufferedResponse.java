package dev.concordat.participant.internal.adapter.servlet;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.web.util.WebUtils;

/** Withholds the body and its length until {@link #send}, so that nothing that the application writes commits the response. */
final class BufferedResponse extends HttpServletResponseWrapper {

    private final ResponseBody body;
    private final BodyStream stream = new BodyStream(this);
    private volatile @Nullable BodyWriter writer;
    private volatile long declaredLength = -1;
    private volatile boolean released;

    /** Set from the moment at which a container would have committed the response. */
    private volatile @Nullable ContentHeaders flushed;

    private volatile @Nullable ContentHeaders flushedBeforeReset;

    /** The headers that Spring MVC removes before it handles an exception. */
    private record ContentHeaders(
            @Nullable String type, @Nullable String disposition, long length) {}

    BufferedResponse(HttpServletResponse response, ResponseBody body) {
        super(response);
        this.body = body;
    }

    /** Sends the body with its real length. Without a body, as for HEAD or a 304, the declared length applies. */
    void send() throws IOException {
        declareCharset();
        if (getStatus() == SC_NO_CONTENT && !isEmpty()) {
            // Jetty fails if this status has a length.
            return;
        }
        if (isEmpty()) {
            if (declaredLength >= 0) {
                super.setContentLengthLong(declaredLength);
            }
            return;
        }
        if (!isCommitted() && !containsHeader(HttpHeaders.TRANSFER_ENCODING)) {
            super.setContentLengthLong(body.size());
        }
        body.writeTo(super.getOutputStream());
        super.flushBuffer();
    }

    /**
     * Names the writer's charset in the content type, as a container does. This waits until the response is sent, because an error
     * with another charset may still replace the text.
     */
    @SuppressWarnings("PreferCharsetOverload") // That overload needs Servlet 6.1, and Spring Boot 3.5 has 6.0.
    void declareCharset() {
        BodyWriter current = writer;
        if (current != null && !isCharsetImplied(current.charset())) {
            super.setCharacterEncoding(current.charset());
        }
    }

    /** Jetty knows that JSON is UTF-8, and then sends no parameter. */
    private boolean isCharsetImplied(String charset) {
        return MediaType.APPLICATION_JSON_VALUE.equals(getContentType()) && charset.equalsIgnoreCase("UTF-8");
    }

    boolean isEmpty() {
        return body.size() == 0;
    }

    /** Whether the body is closed or has its declared length, so that a container would have sent the whole response. */
    boolean isComplete() {
        return body.isClosed();
    }

    /** Ignores further writes. */
    void closeBody() {
        markFlushed();
        body.close();
    }

    /** Leaves further writes to the container, which ignores or rejects them once it sends an error page. */
    void release() {
        released = true;
    }

    boolean isReleased() {
        return released;
    }

    /** Discards the body and its declared length. */
    void discard() {
        body.clear();
        declaredLength = -1;
        flushed = null;
        flushedBeforeReset = null;
    }

    /** Undoes the last {@link #resetBuffer} if a container would have rejected it as too late. Returns whether it did. */
    boolean tryRestoreFlushed() {
        ContentHeaders headers = flushedBeforeReset;
        if (headers == null || !body.undoReset()) {
            return false;
        }
        if (headers.type() != null) {
            setContentType(headers.type());
        }
        if (headers.disposition() != null) {
            setHeader(HttpHeaders.CONTENT_DISPOSITION, headers.disposition());
        }
        declaredLength = headers.length();
        return true;
    }

    private void markFlushed() {
        if (flushed == null) {
            flushed = new ContentHeaders(getContentType(), getHeader(HttpHeaders.CONTENT_DISPOSITION), declaredLength);
        }
    }

    void append(byte[] bytes, int offset, int length) throws IOException {
        if (released) {
            super.getOutputStream().write(bytes, offset, length);
            return;
        }
        body.write(bytes, offset, length);
        if (flushed == null && body.size() > getBufferSize()) {
            markFlushed();
        }
        closeAtDeclaredLength();
    }

    private void closeAtDeclaredLength() {
        if (declaredLength > 0 && body.size() == declaredLength) {
            closeBody();
        }
    }

    /** Unlike a container, allows both the stream and the writer, so that an error can replace the text of a failed handler. */
    @Override
    public ServletOutputStream getOutputStream() {
        if (isUnused()) {
            writer = null;
        }
        return stream;
    }

    /** The writer fixes the charset only if it begins the body. After a forward, containers get one merely to close it. */
    @Override
    public PrintWriter getWriter() throws IOException {
        BodyWriter current = writer;
        if (current == null) {
            current = new BodyWriter(
                    stream, Objects.requireNonNullElse(getCharacterEncoding(), WebUtils.DEFAULT_CHARACTER_ENCODING));
            writer = isUnused() ? current : null;
        }
        return current;
    }

    private boolean isUnused() {
        return isEmpty() && !isComplete();
    }

    @Override
    public @Nullable String getCharacterEncoding() {
        BodyWriter current = writer;
        return current == null ? super.getCharacterEncoding() : current.charset();
    }

    @Override
    public void flushBuffer() {
        markFlushed();
    }

    @Override
    public void setBufferSize(int size) {}

    @Override
    public void resetBuffer() {
        body.reset();
        if (flushed != null) {
            declaredLength = -1;
        }
        flushedBeforeReset = flushed;
        flushed = null;
    }

    @Override
    public void reset() {
        super.reset();
        discard();
        writer = null;
    }

    @Override
    public void setContentLength(int length) {
        setContentLengthLong(length);
    }

    @Override
    public void setContentLengthLong(long length) {
        if (flushed == null) {
            declaredLength = length;
            closeAtDeclaredLength();
        }
    }

    @Override
    public void setHeader(String name, @Nullable String value) {
        if (!tryDeclareLength(name, value)) {
            super.setHeader(name, value);
        }
    }

    @Override
    public void addHeader(String name, @Nullable String value) {
        if (!tryDeclareLength(name, value)) {
            super.addHeader(name, value);
        }
    }

    @Override
    public void setIntHeader(String name, int value) {
        setHeader(name, Integer.toString(value));
    }

    @Override
    public void addIntHeader(String name, int value) {
        addHeader(name, Integer.toString(value));
    }

    private boolean tryDeclareLength(String name, @Nullable String value) {
        boolean isLength = HttpHeaders.CONTENT_LENGTH.equalsIgnoreCase(name);
        if (isLength) {
            setContentLengthLong(value == null ? -1 : Long.parseLong(value));
        }
        return isLength;
    }

    private boolean isDeclaredLength(String name) {
        return declaredLength >= 0 && HttpHeaders.CONTENT_LENGTH.equalsIgnoreCase(name);
    }

    @Override
    public boolean containsHeader(String name) {
        return isDeclaredLength(name) || super.containsHeader(name);
    }

    @Override
    public @Nullable String getHeader(String name) {
        return isDeclaredLength(name) ? Long.toString(declaredLength) : super.getHeader(name);
    }

    @Override
    public Collection<String> getHeaders(String name) {
        return isDeclaredLength(name) ? List.of(Long.toString(declaredLength)) : super.getHeaders(name);
    }

    @Override
    public Collection<String> getHeaderNames() {
        return declaredLength < 0
                ? super.getHeaderNames()
                : Stream.concat(super.getHeaderNames().stream(), Stream.of(HttpHeaders.CONTENT_LENGTH))
                        .distinct()
                        .toList();
    }
}

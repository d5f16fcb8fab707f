package dev.concordat.participant.internal.adapter.servlet;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.web.util.WebUtils;

/** Withholds the body and its length until {@link #send}, so that nothing that the application writes commits the response. */
final class BufferedResponse extends HttpServletResponseWrapper {

    private final ResponseBody body;
    private final ServletOutputStream stream = new BodyStream();
    private volatile @Nullable PrintWriter writer;
    private volatile long declaredLength = -1;

    BufferedResponse(HttpServletResponse response, ResponseBody body) {
        super(response);
        this.body = body;
    }

    /** Sends the body with its real length. Without a body, as for HEAD or a 304, the declared length applies. */
    void send() throws IOException {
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

    boolean isEmpty() {
        flushBuffer();
        return body.size() == 0;
    }

    /** Discards the body and its declared length. */
    void discard() {
        resetBuffer();
        declaredLength = -1;
    }

    @Override
    public ServletOutputStream getOutputStream() {
        flushBuffer();
        return stream;
    }

    @Override
    public PrintWriter getWriter() {
        PrintWriter current = writer;
        if (current == null) {
            String charset = Objects.requireNonNullElse(getCharacterEncoding(), WebUtils.DEFAULT_CHARACTER_ENCODING);
            current = new PrintWriter(new OutputStreamWriter(body, Charset.forName(charset))) {
                // Stays usable for an error that replaces the body.
                @Override
                public void close() {
                    flush();
                    body.close();
                }
            };
            writer = current;
        }
        return current;
    }

    @Override
    public void flushBuffer() {
        PrintWriter current = writer;
        if (current != null) {
            current.flush();
        }
    }

    @Override
    public void setBufferSize(int size) {}

    @Override
    public void resetBuffer() {
        flushBuffer();
        body.clear();
    }

    @Override
    public void reset() {
        super.reset();
        discard();
        writer = null;
    }

    @Override
    public void setContentLength(int length) {
        declaredLength = length;
    }

    @Override
    public void setContentLengthLong(long length) {
        declaredLength = length;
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
            declaredLength = value == null ? -1 : Long.parseLong(value);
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

    private final class BodyStream extends ServletOutputStream {

        @Override
        public void write(int value) throws IOException {
            body.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            body.write(bytes, offset, length);
        }

        @Override
        public void close() {
            flushBuffer();
            body.close();
        }

        @Override
        public boolean isReady() {
            return containerStream().isReady();
        }

        @Override
        public void setWriteListener(WriteListener listener) {
            containerStream().setWriteListener(listener);
        }

        private ServletOutputStream containerStream() {
            try {
                return getResponse().getOutputStream();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}

package dev.concordat.participant.internal.adapter.servlet;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The output stream of a {@link BufferedResponse}. */
final class BodyStream extends ServletOutputStream {

    private final BufferedResponse response;

    BodyStream(BufferedResponse response) {
        this.response = response;
    }

    @Override
    public void write(int value) throws IOException {
        response.append(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        response.append(bytes, offset, length);
    }

    @Override
    public void flush() {
        response.flushBuffer();
    }

    @Override
    public void close() {
        response.closeBody();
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
            return response.getResponse().getOutputStream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package dev.concordat.participant.internal.feature.json;

import java.io.IOException;
import java.io.Writer;

/** Collects a text, and fails as soon as it exceeds {@link ExactJson#MAX_LENGTH}. Not thread-safe. */
final class LimitedWriter extends Writer {

    private final StringBuilder text = new StringBuilder();
    private boolean exceeded;

    @Override
    public void write(char[] characters, int offset, int length) throws IOException {
        if (length > ExactJson.MAX_LENGTH - text.length()) {
            exceeded = true;
            throw new IOException("the text is too long");
        }
        text.append(characters, offset, length);
    }

    boolean isExceeded() {
        return exceeded;
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return text.toString();
    }
}

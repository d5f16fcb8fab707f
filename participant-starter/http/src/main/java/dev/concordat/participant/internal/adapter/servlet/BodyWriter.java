package dev.concordat.participant.internal.adapter.servlet;

import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.UnsupportedEncodingException;
import java.io.Writer;

/** The writer of a {@link BufferedResponse}. It encodes each write immediately, so that the body always holds all the text. */
final class BodyWriter extends PrintWriter {

    private final BodyStream stream;
    private final String charset;

    BodyWriter(BodyStream stream, String charset) throws UnsupportedEncodingException {
        super(new Encoder(stream, charset));
        this.stream = stream;
        this.charset = charset;
    }

    String charset() {
        return charset;
    }

    /** Stays usable for an error that replaces the body. */
    @Override
    public void close() {
        stream.close();
    }

    private static final class Encoder extends Writer {

        private final BodyStream stream;
        private final Writer buffered;

        @SuppressWarnings("JdkObsolete") // This constructor throws the exception that getWriter() must throw.
        Encoder(BodyStream stream, String charset) throws UnsupportedEncodingException {
            this.stream = stream;
            this.buffered = new OutputStreamWriter(new WithoutFlush(stream), charset);
        }

        @Override
        public void write(char[] text, int offset, int length) throws IOException {
            buffered.write(text, offset, length);
            buffered.flush();
        }

        @Override
        public void flush() {
            stream.flush();
        }

        @Override
        public void close() {
            stream.close();
        }
    }

    /** Keeps the encoder's flush from counting as one of the application. */
    private static final class WithoutFlush extends OutputStream {

        private final BodyStream stream;

        WithoutFlush(BodyStream stream) {
            this.stream = stream;
        }

        @Override
        public void write(int value) throws IOException {
            stream.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            stream.write(bytes, offset, length);
        }
    }
}

package dev.concordat.participant.internal.feature.json;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/** Encodes bytes as JSON's whitespace, so that a stored value with a schema is still JSON. The encoding is part of the stored format. */
final class Whitespace {

    private static final String DIGITS = " \t\n\r";

    private Whitespace() {}

    /** Compresses the bytes, and writes each as four digits of base 4. */
    static String encode(byte[] content) {
        StringBuilder text = new StringBuilder();
        try (var compressed = new DeflaterInputStream(new ByteArrayInputStream(content))) {
            for (byte each : compressed.readAllBytes()) {
                for (int shift = 6; shift >= 0; shift -= 2) {
                    text.append(DIGITS.charAt((each >> shift) & 3));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Reverses {@link #encode}; empty for any other text. */
    static Optional<byte[]> decode(String text) {
        byte[] compressed = new byte[text.length() / 4];
        for (int i = 0; i < compressed.length * 4; i++) {
            compressed[i / 4] = (byte) ((compressed[i / 4] << 2) | DIGITS.indexOf(text.charAt(i)));
        }
        try (var content = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
            return Optional.of(content.readAllBytes());
        } catch (IOException notEncoded) {
            return Optional.empty();
        }
    }
}

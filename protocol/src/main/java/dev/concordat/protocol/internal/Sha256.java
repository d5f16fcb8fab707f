package dev.concordat.protocol.internal;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Computes SHA-256 digests. */
public final class Sha256 {

    /** Creating a digest costs more than hashing an id. A digest refers to no class of the application, so it may stay with its thread. */
    private static final ThreadLocal<MessageDigest> REUSED = ThreadLocal.withInitial(Sha256::newDigest);

    private Sha256() {}

    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns the digest of the text in UTF-8. */
    public static byte[] of(String text) {
        return REUSED.get().digest(text.getBytes(StandardCharsets.UTF_8));
    }
}

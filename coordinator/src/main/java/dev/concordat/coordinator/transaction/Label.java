package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.internal.DisplayNames;
import dev.concordat.protocol.internal.UserInput;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The business key of a transaction. Labels are unique by nature, so a summary keeps only the digest, which is enough to find it.
 *
 * @param text null if only the digest is left
 * @param digest equal for texts that differ only in case, or in the blanks and quotes around them; never {@link #NONE}
 */
public record Label(@Nullable String text, long digest) {

    /** The digest of a transaction without a label. */
    static final long NONE = 0;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /** Returns null for a blank text. The digest (FNV-1a) is stored in snapshots and in the history, so it must never change. */
    public static @Nullable Label of(@Nullable String text) {
        String key = text == null ? null : DisplayNames.label(UserInput.unquote(text));
        if (key == null) {
            return null;
        }
        long digest = FNV_OFFSET;
        for (char c : key.toLowerCase(Locale.ROOT).toCharArray()) {
            digest = (digest ^ c) * FNV_PRIME;
        }
        return new Label(DisplayNames.label(text), digest == NONE ? 1 : digest);
    }

    static @Nullable Label ofDigest(long digest) {
        return digest == NONE ? null : new Label(null, digest);
    }

    static long digestOf(@Nullable Label label) {
        return label == null ? NONE : label.digest;
    }

    public boolean matches(@Nullable Label other) {
        return digest == digestOf(other);
    }
}

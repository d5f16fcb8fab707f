package dev.concordat.protocol.internal;

import dev.concordat.protocol.AbortReason;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes and parses the prefixes of an abort's text, as in {@code vote-refused: call-count: the commit expects 2 calls}. A prefix
 * is an {@link AbortReason}, or a more specific cause for which the log has no reason. Texts are stored, and coordinators and
 * services of every version forward them, so a prefix never changes.
 *
 * @param code the prefix without its separator
 */
public record AbortPrefix(String code) {

    public static final AbortPrefix REQUESTED = of(AbortReason.REQUESTED);
    public static final AbortPrefix VOTE_REFUSED = of(AbortReason.VOTE_REFUSED);
    public static final AbortPrefix DEADLINE_PASSED = of(AbortReason.DEADLINE_PASSED);

    /** Precedes the cycle. */
    public static final AbortPrefix DEADLOCK = of(AbortReason.DEADLOCK);

    /** The commit expects another number of calls than the services have reported. */
    public static final AbortPrefix CALL_COUNT = new AbortPrefix("call-count");

    /** The votes do not match the receipts. An initiator reports this code as the abort's reason. */
    public static final AbortPrefix LOST_CALL = new AbortPrefix("lost-call");

    /** A service has aborted a saga by its id. Precedes the application's reason. */
    public static final AbortPrefix REJECTED = new AbortPrefix("rejected");

    /** The initiator's heartbeats have stopped. */
    public static final AbortPrefix INITIATOR_SILENT = new AbortPrefix("initiator-silent");

    /** A branch refused because of a conflict that a retry can avoid. */
    public static final AbortPrefix SERIALIZATION_FAILURE = new AbortPrefix("serialization-failure");

    private static final String SEPARATOR = ": ";
    private static final Pattern ANY = Pattern.compile("[a-z-]+" + SEPARATOR);

    public static AbortPrefix of(AbortReason reason) {
        return new AbortPrefix(reason.wireName());
    }

    /** Whether the text starts with what a reader could take for a prefix, also one of another version. */
    public static boolean startsWithAny(String text) {
        return ANY.matcher(text).lookingAt();
    }

    /** Returns the text with this prefix, or only the code if there is no text. */
    public String format(@Nullable String text) {
        return text == null ? code : code + SEPARATOR + text;
    }

    /** Returns what follows this prefix; empty if the text does not start with it. */
    public Optional<String> parse(@Nullable String text) {
        String prefix = code + SEPARATOR;
        return text != null && text.startsWith(prefix)
                ? Optional.of(text.substring(prefix.length()))
                : Optional.empty();
    }

    public boolean isAtStartOf(@Nullable String text) {
        return parse(text).isPresent();
    }

    /** Returns the text from the first occurrence of this prefix on, the prefix included; empty if it has none. */
    public Optional<String> find(@Nullable String text) {
        int start = text == null ? -1 : text.indexOf(code + SEPARATOR);
        return text == null || start < 0 ? Optional.empty() : Optional.of(text.substring(start));
    }

    /** Returns the text without this prefix, however often that is repeated. A text that is only the code becomes empty. */
    public String strip(String text) {
        String rest = text;
        for (Optional<String> next = parse(rest); next.isPresent(); next = parse(rest)) {
            rest = next.get();
        }
        return rest.equals(code) ? "" : rest;
    }
}

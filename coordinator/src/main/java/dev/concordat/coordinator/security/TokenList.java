package dev.concordat.coordinator.security;

import dev.concordat.protocol.internal.Sha256;
import dev.concordat.protocol.internal.UnexpandedVariables;
import dev.concordat.protocol.internal.UserInput;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Maps tokens to principals. Each line has a principal, its comma-separated roles, and a token. A principal may have
 * several tokens, with the same or different roles. Only digests are stored. Immutable.
 */
final class TokenList implements TokenAuthenticator {

    static final int MIN_TOKEN_LENGTH = 16;
    static final int MAX_TOKENS = 1_000;

    private static final Pattern WHITESPACE = Pattern.compile("\\s+");
    private static final Pattern PRINCIPAL = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@:/-]{0,199}");
    private static final Pattern TOKEN = Pattern.compile("[!-~]*");

    private final List<Entry> entries;

    private TokenList(List<Entry> entries) {
        this.entries = List.copyOf(entries);
    }

    @SuppressWarnings("ArrayRecordComponent") // Entries are compared only through matches.
    private record Entry(byte[] digest, Caller caller) {

        boolean matches(byte[] presented) {
            return MessageDigest.isEqual(digest, presented);
        }
    }

    /**
     * Parses a list, ignoring empty lines and those that begin with {@code #}.
     *
     * @throws IllegalArgumentException if it is malformed or has no tokens; the message is a clause that names the
     *     line, and never contains a token
     */
    static TokenList parse(String text) {
        List<Entry> entries = new ArrayList<>();
        String[] lines = text.split("\\R", -1);
        for (int i = 0; i < lines.length; i++) {
            String line = UserInput.trim(lines[i]);
            if (!line.isEmpty() && !line.startsWith("#")) {
                add(entries, line, "line " + (i + 1));
            }
        }
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("it lists no token");
        }
        if (entries.size() > MAX_TOKENS) {
            throw new IllegalArgumentException("it lists more than " + MAX_TOKENS + " tokens");
        }
        return new TokenList(entries);
    }

    private static void add(List<Entry> entries, String line, String location) {
        String[] words = WHITESPACE.split(line, -1);
        if (words.length != 3) {
            throw new IllegalArgumentException(location + " does not have three words: principal, roles, token");
        }
        Set<Role> roles = roles(words[1], location);
        check(
                PRINCIPAL.matcher(words[0]).matches(),
                location
                        + " does not begin with a name: up to 200 letters, digits and ._@:/-, the first one a letter or digit");
        check(
                !roles.contains(Role.PARTICIPANT) || Caller.isParticipantName(words[0]),
                location + " has an invalid participant name: use 1 to 63 lower-case letters, digits and hyphens");
        check(!UnexpandedVariables.occurIn(words[2]), location + " has the name of a variable instead of a token");
        check(
                words[2].length() >= MIN_TOKEN_LENGTH,
                location + " has a token of less than " + MIN_TOKEN_LENGTH + " characters");
        check(TOKEN.matcher(words[2]).matches(), location + " has a token with characters beyond ASCII");
        byte[] digest = Sha256.of(words[2]);
        check(
                entries.stream().noneMatch(entry -> entry.matches(digest)),
                location + " has a token that is already listed");
        entries.add(new Entry(digest, Caller.named(words[0], roles)));
    }

    private static Set<Role> roles(String names, String location) {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        for (String name : names.split(",", -1)) {
            roles.add(Role.of(name.toLowerCase(Locale.ROOT))
                    .orElseThrow(() -> new IllegalArgumentException(location + " has a role that is none of client,"
                            + " participant, operator and viewer (with commas and no blanks between several)")));
        }
        return roles;
    }

    private static void check(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Always compares all entries, so that the timing reveals nothing about any token. */
    @Override
    public @Nullable Caller authenticate(String token) {
        byte[] presented = Sha256.of(token);
        Caller found = null;
        for (Entry entry : entries) {
            if (entry.matches(presented)) {
                found = entry.caller();
            }
        }
        return found;
    }

    @Override
    public String toString() {
        return "TokenList[" + entries.size() + " tokens, not shown]";
    }
}

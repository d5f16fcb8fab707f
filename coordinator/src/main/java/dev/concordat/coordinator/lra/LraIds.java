package dev.concordat.coordinator.lra;

import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Creates and parses LRA ids. A nested LRA's id starts with that of its top-level LRA, which is the document's key. */
final class LraIds {

    private static final String UUID_PATTERN = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

    /** Clients send an id alone or as its URL, and percent-encode that once or twice. */
    private static final Pattern ID = Pattern.compile(
            "(?:^|lra-coordinator(?:/|%(?:25)?2[Ff]))(" + UUID_PATTERN + "(?:_" + UUID_PATTERN + ")?)(?:$|[?%])");

    private LraIds() {}

    static String next(@Nullable String parent) {
        return (parent == null ? "" : topLevelOf(parent) + "_") + UUID.randomUUID();
    }

    static String topLevelOf(String id) {
        int separator = id.indexOf('_');
        return separator < 0 ? id : id.substring(0, separator);
    }

    static String parse(String idOrUrl) {
        Matcher matcher = ID.matcher(idOrUrl);
        if (!matcher.find()) {
            throw LraException.unknownLra();
        }
        return matcher.group(1);
    }
}

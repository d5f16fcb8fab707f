package dev.concordat.model;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Extracts the names of actions and rules from the source of the TLA+ module. */
final class ModuleText {

    private static final Pattern NEXT = Pattern.compile("(?ms)^Next ==$(.*?)^\\(\\*");
    private static final Pattern NAME = Pattern.compile("\\\\/ ([A-Z]\\w+)");
    private static final Pattern RULE = Pattern.compile("Breaks\\(\"([^\"]+)\"\\)");

    private ModuleText() {}

    /** Returns the actions listed in {@code Next}. */
    static Set<String> actions() throws IOException {
        Matcher next = NEXT.matcher(text());
        if (!next.find()) {
            throw new IllegalStateException("no Next in the module");
        }
        return all(NAME, next.group(1));
    }

    /** Returns the rules that can be broken. */
    static Set<String> rules() throws IOException {
        return all(RULE, text());
    }

    private static Set<String> all(Pattern pattern, String text) {
        Set<String> found = new TreeSet<>();
        Matcher matcher = pattern.matcher(text);
        while (matcher.find()) {
            found.add(matcher.group(1));
        }
        return found;
    }

    private static String text() throws IOException {
        return Files.readString(Tlc.SPEC.resolve(Tlc.MODULE));
    }
}

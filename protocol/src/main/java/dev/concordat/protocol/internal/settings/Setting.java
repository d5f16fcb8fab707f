package dev.concordat.protocol.internal.settings;

import dev.concordat.protocol.internal.UserInput;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * A configuration property, as Spring's configuration metadata describes it.
 *
 * @param name canonical name, such as {@code concordat.data-dir}
 * @param type name of its Java type, with type arguments
 * @param defaultValue as it would be written; null if there is none
 */
record Setting(String name, String type, @Nullable String defaultValue) {

    private static final Pattern PATH = Pattern.compile(".*(-file|-dir|\\.from)");

    /** Trims the value of a text property, and expands {@code ~} in a path. Passwords can contain blanks and are kept. */
    static String clean(String name, String value) {
        if (name.endsWith("password")) {
            return value;
        }
        return PATH.matcher(name).matches() ? UserInput.path(value) : UserInput.trim(value);
    }

    /** The lower-case letters and digits of a key, which all its spellings have in common. */
    static String normalize(String key) {
        char[] letters = key.toLowerCase(Locale.ROOT).toCharArray();
        int length = 0;
        for (char c : letters) {
            if ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) {
                letters[length++] = c;
            }
        }
        return new String(letters, 0, length);
    }

    /** The name as an environment variable. */
    String environmentVariable() {
        return name.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT);
    }

    boolean isList() {
        return type.startsWith("java.util.List") || type.startsWith("java.util.Set") || type.endsWith("[]");
    }

    boolean isMap() {
        return type.startsWith("java.util.Map");
    }

    /** Returns the fields of a map's values; empty unless they are records. */
    List<String> entryFields() {
        if (!isMap()) {
            return List.of();
        }
        String value = type.substring(type.indexOf(',') + 1).replace(">", "").strip();
        ClassLoader loader = Setting.class.getClassLoader();
        RecordComponent[] fields = ClassUtils.isPresent(value, loader)
                ? ClassUtils.resolveClassName(value, loader).getRecordComponents()
                : null;
        return fields == null
                ? List.of()
                : Stream.of(fields).map(RecordComponent::getName).toList();
    }

    /** Whether the {@linkplain #normalize letters} after this map's name can be an entry, or a field of an entry. */
    boolean isEntry(String rest) {
        List<String> fields = entryFields();
        return fields.isEmpty() || fields.stream().anyMatch(field -> rest.matches(".+" + normalize(field) + "[0-9]*"));
    }

    boolean isDuration() {
        return type.equals("java.time.Duration");
    }

    int distanceTo(String key) {
        return EditDistance.between(normalize(name), normalize(key));
    }

    /** Whether the key is this name with something appended, such as an index or a map key. */
    boolean isPrefixOf(String key) {
        return normalize(key).startsWith(normalize(name));
    }

    /** Whether the key is this name with words added ({@code participant.auth-token}) or its group left out. */
    boolean resembles(String key) {
        String normalized = normalize(key);
        int at = 0;
        for (String word : name.replace('-', '.').split("\\.", -1)) {
            at = at < 0 ? at : normalized.indexOf(word, at);
        }
        return at >= 0 || normalized.equals(SettingsCheck.PREFIX + normalize(name.substring(name.lastIndexOf('.'))));
    }
}

package dev.concordat.verification.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * One way in which a user might write the name of a property.
 *
 * @param key the name as written
 * @param environment whether the key is an environment variable
 * @param documented whether the manual promises this spelling, so that reporting it is not enough
 */
public record Spelling(String key, boolean environment, boolean documented) {

    private static final Pattern DASH = Pattern.compile("-(.)");

    /**
     * Returns variants of a name: dots, dashes, underscores or camel case between any two words, environment variables,
     * and list and map keys.
     */
    public static List<Spelling> of(String name, boolean list) {
        String variable = name.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT);
        List<Spelling> all = new ArrayList<>(List.of(
                new Spelling(name, false, true),
                new Spelling(DASH.matcher(name).replaceAll(at -> at.group(1).toUpperCase(Locale.ROOT)), false, true),
                new Spelling(name.replace('-', '_'), false, true),
                new Spelling(name.replace('-', '.'), false, false),
                new Spelling(name + "[0]", false, list),
                new Spelling(name + ".0", false, false),
                new Spelling(name + ".key", false, false),
                new Spelling(name + "[key]", false, false),
                new Spelling(name + "[0].key", false, false),
                new Spelling(variable, true, true),
                new Spelling(name.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT), true, true),
                new Spelling(variable + "_0", true, list),
                new Spelling(variable + "_0_", true, list),
                new Spelling(variable + "_KEY", true, false)));
        for (int at = 0; at < name.length(); at++) {
            if (name.charAt(at) == '.' || name.charAt(at) == '-') {
                String before = name.substring(0, at);
                String after = name.substring(at + 1);
                String camel = Character.toUpperCase(after.charAt(0)) + after.substring(1);
                for (String rest : List.of("." + after, "-" + after, "_" + after, camel)) {
                    all.add(new Spelling(before + rest, false, false));
                    all.add(new Spelling(
                            (before + rest).replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT), true, false));
                }
            }
        }
        return all.stream().distinct().toList();
    }
}

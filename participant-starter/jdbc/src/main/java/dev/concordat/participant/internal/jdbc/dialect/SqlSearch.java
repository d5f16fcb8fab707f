package dev.concordat.participant.internal.jdbc.dialect;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A search for a pattern anywhere in an SQL text. The pattern runs only if the text has one of its keywords, so that a long list of
 * values costs one pass for all searches.
 *
 * @param keywords runs of lower-case ASCII letters, of which every match contains at least one
 */
public record SqlSearch(Pattern pattern, List<String> keywords) {

    public SqlSearch(Pattern pattern, String... keywords) {
        this(pattern, List.of(keywords));
    }

    /**
     * A text to search.
     *
     * @param letters its ASCII letters, in lower case
     */
    public record Searched(String code, String letters) {

        public static Searched of(String code) {
            StringBuilder letters = new StringBuilder();
            for (int i = 0; i < code.length(); i++) {
                char lower = (char) (code.charAt(i) | 0x20);
                if (lower >= 'a' && lower <= 'z') {
                    letters.append(lower);
                }
            }
            return new Searched(code, letters.toString());
        }
    }

    public boolean occursIn(Searched text) {
        for (String keyword : keywords) {
            if (text.letters().contains(keyword)) {
                return pattern.matcher(text.code()).find();
            }
        }
        return false;
    }
}

package dev.concordat.participant.internal.jdbc.postgresql;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Shows the names and flags that a prepared statement passes to {@code set_config} as parameters. */
final class SettingNames {

    private static final Pattern TOKEN =
            Pattern.compile("(?is)'[^']*'|\"[^\"]*\"|/\\*.*?\\*/|--[^\n]*|\\?\\?|(set_config\\s*\\(\\s*)?(\\?)");
    private static final Pattern NAME = Pattern.compile("[\\w.]+");

    private SettingNames() {}

    static boolean mayOccurIn(String sql) {
        return sql.contains("set_config") || sql.contains("SET_CONFIG");
    }

    static String resolve(String sql, Map<Integer, @Nullable Object> parameters) {
        StringBuilder resolved = new StringBuilder();
        Matcher token = TOKEN.matcher(sql);
        int index = 0;
        while (token.find()) {
            Object value = token.group(2) == null ? null : parameters.get(++index);
            if (value instanceof Boolean) {
                token.appendReplacement(resolved, "$1" + value);
            } else if (token.group(1) != null
                    && value instanceof String name
                    && NAME.matcher(name).matches()) {
                token.appendReplacement(resolved, "$1'" + name + "'");
            }
        }
        return token.appendTail(resolved).toString();
    }
}

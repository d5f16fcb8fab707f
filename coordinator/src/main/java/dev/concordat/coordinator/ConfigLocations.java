package dev.concordat.coordinator;

import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets a command-line option name a file such as {@code node.YAML}, which Spring would otherwise resolve as {@code
 * node.yaml}.
 */
final class ConfigLocations {

    private static final Pattern OPTION =
            Pattern.compile("--spring\\.config\\.(location|additional-location|import)=.*");
    private static final Pattern EXTENSION = Pattern.compile("(?i)\\.(ya?ml|properties)(?=$|[,;])");

    private ConfigLocations() {}

    /** Adds Spring's extension hint to every location whose extension is not in lower case. */
    static String[] withHints(String... arguments) {
        return Arrays.stream(arguments)
                .map(argument -> OPTION.matcher(argument).matches() ? withHints(EXTENSION.matcher(argument)) : argument)
                .toArray(String[]::new);
    }

    private static String withHints(Matcher extensions) {
        return extensions.replaceAll(match -> {
            String lower = match.group().toLowerCase(Locale.ROOT);
            return lower.equals(match.group()) ? lower : match.group() + "[" + lower + "]";
        });
    }
}

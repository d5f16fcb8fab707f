package dev.concordat.protocol.internal;

import java.util.regex.Pattern;

/**
 * Recognizes a reference to a variable that was left in a credential. Spring, Kubernetes and Windows keep the reference
 * if the variable is not set, and anyone who reads the configuration then knows the credential.
 */
public final class UnexpandedVariables {

    /** The syntax of Spring and shells, of Kubernetes and command substitution, and of templates. */
    private static final String BRACKETED = "\\$\\{.+}|\\$\\(.+\\)|\\{\\{.+}}";

    /** Only names in one case count, so that a password such as {@code $ecret42} is none. */
    private static final String BARE = "\\$[A-Z_][A-Z0-9_]*|\\$[a-z]+(_[a-z0-9]+)+|%[A-Za-z_]\\w*%";

    private static final Pattern WHOLE_BRACKETED = Pattern.compile(BRACKETED);
    private static final Pattern WHOLE = Pattern.compile("([\"']?)(" + BRACKETED + "|" + BARE + ")\\1");
    private static final Pattern PART = Pattern.compile("\\$\\{[\\w.-]+}|\\$\\([A-Z_][A-Z0-9_]+\\)");

    private UnexpandedVariables() {}

    /** Whether the text is a reference, or contains one that random characters are unlikely to form. */
    public static boolean occurIn(String text) {
        return WHOLE.matcher(UserInput.trim(text)).matches()
                || PART.matcher(text).find();
    }

    /** Whether the whole text is a reference in brackets. This suffices where any other text must be possible. */
    public static boolean isBracketed(String text) {
        return WHOLE_BRACKETED.matcher(text).matches();
    }
}

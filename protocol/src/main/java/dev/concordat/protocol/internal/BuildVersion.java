package dev.concordat.protocol.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import java.util.stream.Stream;

/** Provides Concordat's version with the commit that it was built from, such as {@code 0.13.0+1a2b3c4d}. */
public final class BuildVersion {

    private static final String UNKNOWN = "unknown";
    private static final int COMMIT_LENGTH = 8;
    private static final String CURRENT = load();

    private BuildVersion() {}

    /** Returns the version of this build, without a commit if the build could not determine it. */
    public static String current() {
        return CURRENT;
    }

    private static String load() {
        Properties properties = new Properties();
        try (InputStream in = BuildVersion.class.getResourceAsStream("build.properties")) {
            if (in != null) {
                properties.load(in);
            }
            return format(properties);
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /** Ignores unresolved placeholders. An archive's commit wins, because it may be unpacked in another repository. */
    static String format(Properties properties) {
        String version = properties.getProperty("version", UNKNOWN);
        String suffix = Stream.of("archive-commit", "commit")
                .map(key -> properties.getProperty(key, ""))
                .filter(commit -> commit.matches("[0-9a-f]{40,}"))
                .map(commit -> "+" + commit.substring(0, COMMIT_LENGTH))
                .findFirst()
                .orElse("");
        return (version.startsWith("@") ? UNKNOWN : version) + suffix;
    }
}

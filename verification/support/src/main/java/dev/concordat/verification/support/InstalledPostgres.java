package dev.concordat.verification.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects an installed PostgreSQL instead of the bundled binaries, which are built without the JIT compiler that
 * distributions enable by default.
 *
 * <p>The system property {@value #PROPERTY}, or else the environment variable {@value #VARIABLE}, applies to every
 * server that is started: {@code bundled}, {@code installed} (the newest from Debian's or PGDG's packages), or a
 * directory that contains {@code bin/postgres}.
 */
public final class InstalledPostgres {

    static final String PROPERTY = "test.postgres";
    static final String VARIABLE = "TEST_POSTGRES";

    private static final int OLDEST = 14;
    private static final int NEWEST = 30;
    private static final ThreadLocal<Boolean> PREFERRED = ThreadLocal.withInitial(() -> false);

    private InstalledPostgres() {}

    /**
     * Runs {@code start} so that each {@link LocalPostgres} that it starts on this thread uses a distribution's
     * PostgreSQL, if one is installed. An explicit {@value #PROPERTY} takes precedence.
     */
    public static <T> T preferredIn(Supplier<T> start) {
        boolean before = PREFERRED.get();
        PREFERRED.set(true);
        try {
            return start.get();
        } finally {
            PREFERRED.set(before);
        }
    }

    /** Returns the installation to use, or empty for the bundled binaries. */
    static Optional<Path> selected() {
        return select(System.getProperty(PROPERTY, System.getenv(VARIABLE)), PREFERRED.get(), Path.of("/usr"));
    }

    static Optional<Path> select(@Nullable String setting, boolean preferred, Path usr) {
        if (setting == null || setting.isBlank()) {
            return preferred ? newest(usr) : Optional.empty();
        }
        if (setting.equals("bundled")) {
            return Optional.empty();
        }
        Optional<Path> home = setting.equals("installed") ? newest(usr) : Optional.of(Path.of(setting));
        return Optional.of(home.filter(InstalledPostgres::hasServer)
                .orElseThrow(
                        () -> new IllegalStateException("No PostgreSQL server was found for " + PROPERTY + "=" + setting
                                + ". Install one, or set it to 'bundled' or a directory that contains bin/postgres.")));
    }

    private static Optional<Path> newest(Path usr) {
        return IntStream.iterate(NEWEST, version -> version >= OLDEST, version -> version - 1)
                .boxed()
                .flatMap(
                        version -> Stream.of(usr.resolve("lib/postgresql/" + version), usr.resolve("pgsql-" + version)))
                .filter(InstalledPostgres::hasServer)
                .findFirst();
    }

    /** The client packages create the same directory, without these programs. */
    private static boolean hasServer(Path home) {
        return Files.isRegularFile(home.resolve("bin/postgres")) && Files.isRegularFile(home.resolve("bin/initdb"));
    }
}

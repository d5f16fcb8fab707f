package dev.concordat.coordinator;

import java.nio.file.Path;

/**
 * The jar's entry point. Compiled for Java 17, so that a JVM older than the required version can still report the
 * problem.
 */
public final class Main {

    private Main() {}

    /**
     * Delegates to {@link CoordinatorApplication#main}, or prints an explanation and exits with 1 if Java is too old.
     */
    public static void main(String[] arguments) {
        int javaVersion = Runtime.version().feature();
        if (javaVersion < OlderJava.REQUIRED_VERSION) {
            System.err.println(OlderJava.errorMessage(
                    javaVersion, OlderJava.jdkDirectories(Path.of(System.getProperty("user.home")))));
            System.exit(1);
        }
        CoordinatorApplication.main(arguments);
    }
}

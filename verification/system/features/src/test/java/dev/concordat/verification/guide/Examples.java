package dev.concordat.verification.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** Compiles the code of a page against the libraries of the tests. */
final class Examples {

    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    private Examples() {}

    static void compile(Path source, Path output) {
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-parameters",
                                "-d",
                                output.toString(),
                                "-cp",
                                CLASS_PATH + File.pathSeparator + output,
                                source.toString()))
                .isZero();
    }
}

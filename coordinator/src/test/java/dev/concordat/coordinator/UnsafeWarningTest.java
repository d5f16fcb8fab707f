package dev.concordat.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Tests the suppression of the JVM's warning about {@code Unsafe}. Each test starts a process, because a JVM warns only
 * once.
 */
class UnsafeWarningTest {

    @Test
    void suppressesTheJvmWarningAboutUnsafeInLibraries() throws Exception {
        assertThat(errorOf("quiet")).isEmpty();
    }

    /** Negative control for the test above. */
    @Test
    void jvmWarnsWithoutTheSuppression() throws Exception {
        assertThat(errorOf("as it is")).contains("sun.misc.Unsafe::arrayBaseOffset has been called");
    }

    private static String errorOf(String how) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        Path.of("target", "classes") + ":" + Path.of("target", "test-classes"),
                        Library.class.getName(),
                        how)
                .start();
        try (InputStream error = process.getErrorStream()) {
            String text = new String(error.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).isZero();
            return text;
        }
    }

    /** Uses {@code Unsafe} as Protocol Buffers does when it is loaded. */
    static final class Library {

        public static void main(String[] arguments) throws ReflectiveOperationException {
            if (arguments[0].equals("quiet")) {
                UnsafeWarning.suppress();
            }
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            var instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            unsafe.getMethod("arrayBaseOffset", Class.class).invoke(instance.get(null), byte[].class);
        }
    }
}

package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Covers the test kit's record, which is not on the class path of the starter's {@code ReleasedApiTest}. */
class ReleasedKitApiTest {

    @Test
    void releasedRecordPatternCompiles(@TempDir Path directory) throws IOException {
        Path source = Files.writeString(directory.resolve("Application.java"), """
                class Application {
                    boolean match(Object message) {
                        return message instanceof dev.concordat.test.PublishedMessage(
                                String id, String destination, String key, java.util.Map<String, String> headers, byte[] payload);
                    }
                }
                """);

        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", System.getProperty("java.class.path"), source.toString());

        assertThat(status).isZero();
    }
}

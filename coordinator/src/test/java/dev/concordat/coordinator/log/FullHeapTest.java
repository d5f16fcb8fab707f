package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills the heap of a real process, because a thrown {@link OutOfMemoryError} leaves its handler all the memory it wants. */
@Tag("slow")
class FullHeapTest {

    @TempDir
    Path directory = Path.of("");

    @ParameterizedTest
    @ValueSource(strings = {"Serial", "G1"})
    void processHaltsAndLeavesTheReason(String collector) throws Exception {
        assertThat(exitCode(collector, false)).isEqualTo(Halt.EXIT_CODE);
        assertThat(directory.resolve(ProcessHalt.FILE)).content().contains("thread main", "OutOfMemoryError");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Serial", "G1"})
    void processHaltsEvenIfTheReserveIsTaken(String collector) throws Exception {
        assertThat(exitCode(collector, true)).isEqualTo(Halt.EXIT_CODE);
    }

    private int exitCode(String collector, boolean takeReserve) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx24m",
                        "-XX:+Use" + collector + "GC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Leak.class.getName(),
                        directory.toString(),
                        String.valueOf(takeReserve))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            return process.exitValue();
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Leak {
        private static Object retained = "";
        private static boolean armed;

        private Leak() {}

        public static void main(String[] arguments) {
            // As in a node, this initializes the JDK's shutdown code.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {}));
            ProcessHalt halt = new ProcessHalt();
            halt.useDirectory(Path.of(arguments[0]));
            FatalErrorHandler handler = new FatalErrorHandler((reason, cause) -> {
                if (armed) {
                    halt.halt(reason, cause);
                }
            });
            if (Boolean.parseBoolean(arguments[1])) {
                handler.uncaughtException(Thread.currentThread(), new StackOverflowError());
            }
            armed = true;
            Thread.setDefaultUncaughtExceptionHandler(handler);
            while (true) {
                retained = new Object[] {retained};
            }
        }
    }
}

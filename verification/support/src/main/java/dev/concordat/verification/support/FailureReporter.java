package dev.concordat.verification.support;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;
import org.opentest4j.TestAbortedException;

/**
 * Prints the root cause of a test class's first failure, and the files with its stack traces and output. Maven names only their
 * directory. JUnit loads the extension through its service file.
 */
public final class FailureReporter implements TestWatcher, AfterAllCallback {

    /** Bypasses {@code System.err}, which Maven redirects to the file. */
    private final PrintStream console =
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, Charset.defaultCharset());

    private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable failure) {
        report(context, failure);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        report(context, context.getExecutionException().orElse(null));
    }

    private void report(ExtensionContext context, @Nullable Throwable failure) {
        String directory =
                context.getConfigurationParameter("concordat.test.reports").orElse(null);
        Class<?> test = context.getEnclosingTestClasses().stream().findFirst().orElseGet(context::getRequiredTestClass);
        if (directory == null || failure == null || failure instanceof TestAbortedException || !reported.add(test)) {
            return;
        }
        Path reports = Path.of(directory).toAbsolutePath();
        console.println(String.join(
                System.lineSeparator(),
                "[ERROR] " + test.getSimpleName() + " failed: " + rootCause(failure),
                "[ERROR]   stack traces: " + reports.resolve("TEST-" + test.getName() + ".xml"),
                "[ERROR]   output, if any: " + reports.resolve(test.getName() + "-output.txt")));
    }

    private static Throwable rootCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : rootCause(cause);
    }
}

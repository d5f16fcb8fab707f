package dev.concordat.verification.site;

import static org.awaitility.Awaitility.await;

import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs a {@link ServiceJar} as a process that may have a host name and a context path. */
public final class ServiceProcess {

    /** The limit for a startup or a graceful shutdown on a busy machine. */
    public static final Duration LIMIT = Duration.ofMinutes(4);

    private static final Http HTTP = new Http(Duration.ofSeconds(5));

    private ServiceProcess() {}

    /** Starts the process without waiting. Its output goes to {@code target/site-logs}. */
    public static JavaProcess start(
            String name, Path jar, List<String> options, Map<String, String> settings, URI url, ProcessReaper leash) {
        List<String> all = Stream.of(UnpackedJar.SMALL_JVM_OPTIONS, ColdStart.JVM_OPTIONS, Host.jvmOptions(), options)
                .flatMap(List::stream)
                .toList();
        JavaProcess process = new JavaProcess(
                new JavaProcess.Command(name, List.of(), jar, all, Deployment.arguments(settings), url),
                Path.of("target/site-logs", name + ".log"),
                leash);
        process.start();
        return process;
    }

    /** Waits until the readiness probe below its context path succeeds. */
    public static void awaitReady(JavaProcess process) {
        await(process.name() + " is ready; see " + process.log())
                .atMost(LIMIT)
                .failFast(process.name() + " exited; see " + process.log(), () -> !process.isAlive())
                .until(() -> isReady(process));
    }

    /** Whether the readiness probe succeeds now. */
    public static boolean isReady(JavaProcess process) throws InterruptedException {
        try {
            return HTTP.get(URI.create(process.url() + "/actuator/health/readiness"))
                            .statusCode()
                    == 200;
        } catch (IOException e) {
            return false;
        }
    }
}

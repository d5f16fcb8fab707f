package dev.concordat.participant.nodatabase;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.ColdStart;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs an initiator in a JVM that has only Spring MVC, RestClient, an unused JDBC driver, the starter and their dependencies. */
@Tag("slow")
class NoDatabaseIT {

    private static final Pattern JARS =
            Pattern.compile("(concordat-(protocol|db-migrations|outbox|participant-[a-z]+|spring-boot-starter)"
                    + "|spring-(core|beans|context|aop|expression|web|webmvc|jdbc|tx)"
                    + "|spring-boot(-(autoconfigure|jdbc|sql|transaction|persistence|webmvc|servlet|web-server|tomcat|restclient"
                    + "|http-client|http-converter|jackson))?|tomcat-embed-core|HikariCP|postgresql|jackson-(core|databind|annotations)"
                    + "|micrometer-(observation|commons)|logback-(core|classic)|slf4j-api|commons-logging"
                    + "|jakarta.annotation-api|jspecify)-\\d.*\\.jar");

    private static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> new File(entry).isDirectory()
                        || JARS.matcher(new File(entry).getName()).matches())
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static HttpServer callee() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Concordat-Branches", "\"1\";participant=\"hotel\";vote=prepared");
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    @Test
    void initiatorWithoutADatabaseStartsAndCommits(@TempDir Path directory) throws IOException, InterruptedException {
        Path log = directory.resolve("log");
        HttpServer callee = callee();
        try (StubCoordinator coordinator = new StubCoordinator()) {
            Process gateway = new ProcessBuilder(ColdStart.java(
                            ColdStart.VERIFY_BYTECODE,
                            "-cp",
                            classPath(),
                            GatewayApplication.class.getName(),
                            "--server.port=0",
                            "--server.address=127.0.0.1",
                            "--spring.application.name=gateway",
                            "--concordat.propagation.accept-unsigned=true",
                            "--concordat.coordinator.urls=" + coordinator.url(),
                            "--callee=http://127.0.0.1:" + callee.getAddress().getPort()))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertThat(gateway.waitFor(2, TimeUnit.MINUTES)).isTrue();
            } finally {
                gateway.destroyForcibly();
            }

            assertThat(gateway.exitValue()).as(Files.readString(log)).isZero();
            assertThat(coordinator.decisions()).isNotEmpty().allSatisfy(request -> {
                assertThat(request.path()).endsWith("/commit");
                assertThat(request.body()).contains("hotel");
            });
        } finally {
            callee.stop(0);
        }
    }
}

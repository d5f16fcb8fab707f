package dev.concordat.verification.aot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** An application, processed and compiled as by the goal {@code process-aot}. */
record Build(Class<?> application, Path directory) {

    /** With JPA or Flyway, the starter would expect a database anyway. The other libraries only cost time. */
    private static final Pattern LEFT_OUT = Pattern.compile(
            "jpa|hibernate|spring-data|data-commons|spring-orm|aspect|flyway|kafka|scala|amqp|rabbit|spring-cloud|grpc"
                    + "|integration|webflux|activemq-(broker|client)|validation|testcontainers|mockito|junit");

    private static final List<String> SETTINGS = List.of(
            "--spring.config.name=none",
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--spring.artemis.mode=embedded");

    record Exit(int code, String output) {}

    static Build process(Class<?> application, Path directory, String... arguments)
            throws IOException, InterruptedException {
        Build build = new Build(application, Files.createDirectories(directory));
        String sources = directory.resolve("sources").toString();
        String classes = directory.resolve("classes").toString();
        Exit exit = build.java(
                List.of(
                        "org.springframework.boot.SpringApplicationAotProcessor",
                        application.getName(),
                        sources,
                        directory.resolve("resources").toString(),
                        classes,
                        "example",
                        "orders"),
                arguments);
        assertThat(exit.code()).as(exit.output()).isZero();
        try (Stream<Path> files = Files.walk(Path.of(sources))) {
            String[] javac = Stream.concat(
                            Stream.of("-proc:none", "-nowarn", "-parameters", "-d", classes, "-cp", build.classPath()),
                            files.filter(Files::isRegularFile).map(Path::toString))
                    .toArray(String[]::new);
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, javac))
                    .as("exit code of javac")
                    .isZero();
        }
        return build;
    }

    /** Runs the application to its end, with JVM options that are separated by blanks. */
    Exit run(String options, String... arguments) throws IOException, InterruptedException {
        return java(List.of((options + " " + application.getName()).split(" ")), arguments);
    }

    private Exit java(List<String> command, String... arguments) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Path log = Files.createTempFile(directory, "output", ".log");
        Process process = new ProcessBuilder(Stream.of(
                                List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath()),
                                command,
                                SETTINGS,
                                List.of(arguments))
                        .flatMap(List::stream)
                        .toList())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean ended = process.waitFor(3, TimeUnit.MINUTES);
            assertThat(ended).as(Files.readString(log)).isTrue();
            return new Exit(process.exitValue(), Files.readString(log));
        } finally {
            process.destroyForcibly();
        }
    }

    private String classPath() {
        // Surefire hides the class path in a jar.
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        return Stream.concat(
                        Stream.of(directory.resolve("classes"), directory.resolve("resources")),
                        Stream.of(all.split(File.pathSeparator))
                                .map(Path::of)
                                .filter(entry -> !LEFT_OUT.matcher(String.valueOf(entry.getFileName()))
                                        .find()))
                .map(entry -> entry.toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }
}

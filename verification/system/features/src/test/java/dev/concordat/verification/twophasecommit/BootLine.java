package dev.concordat.verification.twophasecommit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.bookshop.BookshopApplication;
import dev.concordat.verification.site.ServiceJar;
import dev.concordat.verification.twophasecommit.lines.Case;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.springframework.util.FileSystemUtils;

/** A supported version of Spring Boot other than 4.2, on which all the other tests run. */
enum BootLine {
    V3_5("3.5"),
    V4_0("4.0"),
    V4_1("4.1");

    private final String version;

    BootLine(String version) {
        this.version = version;
    }

    String version() {
        return version;
    }

    /** Returns the line whose shop this line's shop calls, so that each is both a caller and a callee. */
    BootLine callee() {
        return switch (this) {
            case V3_5 -> V4_0;
            case V4_0 -> V4_1;
            case V4_1 -> V3_5;
        };
    }

    /** Packages the bookshop with the {@link Case cases} and this line's libraries. */
    Path jar(Path directory) throws IOException {
        Path classes = Files.createDirectories(directory.resolve("classes"));
        String shop = BookshopApplication.class.getPackageName().replace('.', '/');
        String cases = Case.class.getPackageName().replace('.', '/');
        FileSystemUtils.copyRecursively(Path.of("../apps/target/classes", shop), classes.resolve(shop));
        FileSystemUtils.copyRecursively(Path.of("target/test-classes", cases), classes.resolve(cases));
        List<Path> classPath = Stream.concat(Stream.of(classes), libraries()).toList();
        compileSubstitutes(classPath, classes);
        return ServiceJar.of(BookshopApplication.class, classPath, directory);
    }

    private Path module() {
        return Path.of("../../boot", version);
    }

    private Stream<Path> libraries() throws IOException {
        return Stream.of(Files.readString(module().resolve("target/classpath.txt"))
                        .strip()
                        .split(File.pathSeparator))
                .map(Path::of);
    }

    /** Replaces the classes that use APIs which this line does not have. */
    private void compileSubstitutes(List<Path> classPath, Path classes) throws IOException {
        Path sources = module().resolve("src/bookshop/java");
        if (!Files.exists(sources)) {
            return;
        }
        String path = classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        try (Stream<Path> files = Files.walk(sources)) {
            String[] arguments = Stream.concat(
                            Stream.of("-proc:none", "-parameters", "-d", classes.toString(), "-cp", path),
                            files.filter(Files::isRegularFile).map(Path::toString))
                    .toArray(String[]::new);
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                    .as("exit code of javac")
                    .isZero();
        }
    }
}

package dev.concordat.participant;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes and compiles the switches without a default that an application may have over records, enums and sealed types. */
final class PatternSource {

    /** Separates a type from its case labels in a signature. */
    static final String MATCHES = " matches ";

    private static final String OR = " | ";

    private PatternSource() {}

    /** Returns the case labels that cover the type, if an application can list them. */
    static Optional<String> casesOf(Class<?> type) {
        if (type.isRecord()) {
            return Optional.of(Stream.of(type.getRecordComponents())
                    .map(component -> "var " + component.getName())
                    .collect(Collectors.joining(", ", type.getName() + "(", ")")));
        }
        if (type.isEnum()) {
            return anyOf(
                    Stream.of(type.getFields()).filter(Field::isEnumConstant).map(Field::getName));
        }
        return type.isSealed()
                        && Stream.of(type.getPermittedSubclasses())
                                .allMatch(each -> Modifier.isPublic(each.getModifiers()))
                ? anyOf(Stream.of(type.getPermittedSubclasses()).map(subtype -> subtype.getName() + " each"))
                : Optional.empty();
    }

    private static Optional<String> anyOf(Stream<String> labels) {
        return labels.sorted().reduce((left, right) -> left + OR + right);
    }

    /** Compiles a switch for each signature against the class path of the tests, and returns the compiler's errors. */
    static String compile(List<String> signatures, Path directory) throws IOException {
        Path source = Files.writeString(
                directory.resolve("Application.java"),
                signatures.stream()
                        .map(PatternSource::method)
                        .collect(Collectors.joining("\n", "class Application {\n", "\n}")));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int status = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                        writer,
                        writer,
                        "-proc:none",
                        "-nowarn",
                        "-cp",
                        System.getProperty("java.class.path"),
                        source.toString());
        return status == 0 ? "" : "javac failed: " + output;
    }

    private static String method(String signature) {
        String[] typeAndCases = signature.replace('$', '.').split(MATCHES, 2);
        return "int match(%s selector) { return switch (selector) { case %s -> 0; }; }"
                .formatted(typeAndCases[0], typeAndCases[1].replace(OR, " -> 0; case "));
    }
}

package dev.concordat.verification.guide;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A documentation page, from which tests extract files and code. */
record Page(String text) {

    private static final Path DOCS =
            Path.of(System.getProperty("test.repository", "../../..")).resolve("docs");

    static Page of(String name) {
        try {
            return new Page(Files.readString(DOCS.resolve(name)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a file's content, which is the code block after the line that ends with its name. */
    String file(String name) {
        Matcher block = Pattern.compile("`" + Pattern.quote(name) + "`:\n\n```[a-z]+\n(.*?)```", Pattern.DOTALL)
                .matcher(text);
        if (!block.find()) {
            throw new AssertionError("the page has no " + name);
        }
        return block.group(1);
    }

    /** Returns the first code block that contains this text. */
    String blockWith(String part) {
        return Pattern.compile("```[a-z]+\n(.*?)```", Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(part))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the page has no code with " + part));
    }
}

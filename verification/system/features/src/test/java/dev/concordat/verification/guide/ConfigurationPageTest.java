package dev.concordat.verification.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.convert.DurationStyle;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks that the tables of {@code configuration.md} match the properties' metadata. {@code -Dconfiguration.write}
 * regenerates them.
 */
class ConfigurationPageTest {

    private static final Path REPOSITORY = Path.of(System.getProperty("test.repository", "../../.."));
    private static final Path PAGE = REPOSITORY.resolve("docs/reference/configuration.md");
    private static final String METADATA = "target/classes/META-INF/spring-configuration-metadata.json";
    private static final Pattern TABLE =
            Pattern.compile("(<!-- properties of (\\S+) -->\n).*?(<!-- end -->)", Pattern.DOTALL);

    @Test
    void tablesMatchThePropertyMetadata() throws IOException {
        String page = Files.readString(PAGE);
        String renewed = TABLE.matcher(page)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) + "\n" + table(found.group(2)) + "\n" + found.group(3)));
        if (System.getProperty("configuration.write") != null) {
            Files.writeString(PAGE, renewed);
        }

        assertThat(Files.readString(PAGE))
                .as("run this test with -Dconfiguration.write and check the difference in")
                .isEqualTo(renewed);
        assertThat(TABLE.matcher(page).results()).hasSize(3);
    }

    private static String table(String owner) {
        TreeMap<String, String> rows = new TreeMap<>();
        for (JsonNode property : properties(owner)) {
            String name = property.path("name").asString("");
            String description = property.path("description").asString("");
            assertThat(description).as("what %s says of itself", name).isNotBlank();
            rows.put(name, "| `%s` | %s | %s |\n".formatted(name, standard(property), description.replace("|", "\\|")));
        }
        return "| property | default | what it is |\n|---|---|---|\n" + String.join("", rows.values());
    }

    /** Returns the properties of the types in a package and its subpackages. */
    private static List<JsonNode> properties(String owner) {
        return Stream.of(
                        "coordinator",
                        "participant-starter/core",
                        "participant-starter/outbox",
                        "participant-starter/autoconfigure")
                .flatMap(module -> metadata(module).stream())
                .filter(property -> property.path("sourceType").asString("").startsWith(owner))
                .toList();
    }

    /** Reads the property metadata that the compiler generated for the module. */
    private static List<JsonNode> metadata(String module) {
        try {
            return JsonMapper.shared()
                    .readTree(Files.readString(REPOSITORY.resolve(module).resolve(METADATA)))
                    .path("properties")
                    .valueStream()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Formats the default value as in a properties file: {@code 5s} for {@code PT5S}. */
    private static String standard(JsonNode property) {
        JsonNode value = property.path("defaultValue");
        if (value.isMissingNode()) {
            return "";
        }
        String text = value.isArray()
                ? String.join(", ", value.valueStream().map(JsonNode::asString).toList())
                : value.asString();
        boolean duration = property.path("type").asString("").equals("java.time.Duration");
        return "`" + (duration ? simple(text) : text) + "`";
    }

    private static String simple(String duration) {
        long millis = DurationStyle.detectAndParse(duration).toMillis();
        if (millis % 1000 != 0) {
            return millis + "ms";
        }
        if (millis > 0 && millis % 86_400_000 == 0) {
            return millis / 86_400_000 + "d";
        }
        return millis > 0 && millis % 3_600_000 == 0 ? millis / 3_600_000 + "h" : millis / 1000 + "s";
    }
}

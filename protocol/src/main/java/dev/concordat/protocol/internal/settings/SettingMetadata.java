package dev.concordat.protocol.internal.settings;

import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.core.io.UrlResource;

/** Reads the {@code concordat.*} properties from the metadata that the compiler generates from the bound types. */
final class SettingMetadata {

    static final String FILE = "META-INF/spring-configuration-metadata.json";
    private static final String PREFIX = "concordat.";

    private SettingMetadata() {}

    /** The properties, from every jar, of the types whose names begin with {@code owner}. */
    static List<Setting> read(String owner) {
        try {
            return Collections.list(SettingMetadata.class.getClassLoader().getResources(FILE)).stream()
                    .flatMap(SettingMetadata::properties)
                    .filter(property -> property.path("name").asString("").startsWith(PREFIX))
                    .filter(property -> property.path("sourceType").asString("").startsWith(owner))
                    .map(SettingMetadata::setting)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("Could not list " + FILE, e);
        }
    }

    private static Stream<JsonValue> properties(URL file) {
        try {
            String text = new UrlResource(file).getContentAsString(StandardCharsets.UTF_8);
            return text.contains('"' + PREFIX)
                    ? Json.wire().tree(text).path("properties").valueStream()
                    : Stream.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("Could not read " + file, e);
        }
    }

    private static Setting setting(JsonValue property) {
        JsonValue defaultValue = property.path("defaultValue");
        return new Setting(
                property.path("name").asString(""),
                property.path("type").asString(""),
                defaultValue.asString("").isEmpty() ? null : defaultValue.asString(""));
    }
}

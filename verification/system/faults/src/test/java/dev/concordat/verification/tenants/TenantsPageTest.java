package dev.concordat.verification.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class TenantsPageTest {

    @Test
    void examplesAreTheCodeThatTenantsItRuns() throws IOException {
        StringBuilder sources = new StringBuilder();
        for (Class<?> example : List.of(TenantRouter.class, TenantConnections.class, TenantDataSource.class)) {
            sources.append(
                    Files.readString(Path.of("src/test/java", example.getName().replace('.', '/') + ".java")));
        }
        String page = Files.readString(Path.of("../../../docs/using/data-sources.md"));

        assertThat(Pattern.compile("(?s)```java\n(.*?)```")
                        .matcher(page)
                        .results()
                        .map(block -> block.group(1)))
                .hasSize(3)
                .allSatisfy(block -> assertThat(sources).containsIgnoringWhitespaces(block));
    }
}

package dev.concordat.participant;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** The starter recognizes its own classes by name, as on stacks, so a move can change its behaviour silently. */
class OwnClassNamesTest {

    /** In a class file, only strings contain a name with dots. Those that the compiler has concatenated are complete. */
    private static final Pattern NAME = Pattern.compile("dev\\.concordat\\.(participant|outbox)[\\w.$]*");

    @Test
    void everyNameOrPrefixInTheStarterAndTheOutboxMatchesAClass() throws IOException {
        List<String> classes = new ArrayList<>();
        Set<String> names = new TreeSet<>();
        for (Resource file :
                new PathMatchingResourcePatternResolver().getResources("classpath*:dev/concordat/**/*.class")) {
            String path = file.getURL().toString();
            if (path.contains("/participant-starter/") && !path.contains("/test-classes/")) {
                classes.add(path.substring(path.lastIndexOf("dev/concordat/")).replace('/', '.'));
                NAME.matcher(file.getContentAsString(ISO_8859_1)).results().forEach(name -> names.add(name.group()));
            }
        }

        assertThat(names).contains("dev.concordat.participant.internal.detection.");
        assertThat(names)
                .filteredOn(name -> classes.stream().noneMatch(type -> type.startsWith(name)))
                .as("names that match no class")
                .isEmpty();
    }
}

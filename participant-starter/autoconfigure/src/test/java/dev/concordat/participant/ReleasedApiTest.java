package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;

/**
 * Checks that applications compiled against a release still link and compile, by comparing the starter's documented API with
 * recorded signatures. {@code -Dapi.write} records those of this build.
 */
class ReleasedApiTest {

    private static final Path RELEASED = Path.of("src/test/resources/released-api.txt");
    private static final Pattern OWN_TYPE = Pattern.compile("dev\\.concordat\\.[\\w.]+");
    /** Applications set the properties by name, so the records that bind them are not part of the API. */
    private static final Pattern STARTER = Pattern.compile(
            "dev\\.concordat\\.participant\\.(?!internal\\.|autoconfigure\\.ConcordatProperties)(\\w+\\.)?[A-Z]\\w*");

    /** The protocol's types that appear in the starter's API. */
    private static final List<String> PROTOCOL = Stream.of(
                    TransactionId.class,
                    BranchId.class,
                    PrepareMode.class,
                    Vote.class,
                    CommitResult.class,
                    AbortResult.class)
            .map(Class::getName)
            .toList();

    @BeforeAll
    static void writeIfRequested() throws IOException {
        if (System.getProperty("api.write") != null) {
            Files.write(RELEASED, documentedSignatures());
        }
    }

    @Test
    void everyReleasedSignatureStillExists() throws IOException {
        List<String> released = Files.readAllLines(RELEASED);
        Set<String> current = current(released);

        assertThat(released).isNotEmpty();
        assertThat(released.stream().filter(line -> !line.contains(ApiSignatures.REQUIRES) && !current.contains(line)))
                .as("removed or changed since a release")
                .isEmpty();
    }

    @Test
    void noReleasedTypeRequiresANewMethod() throws IOException {
        List<String> released = Files.readAllLines(RELEASED);

        assertThat(current(released).stream()
                        .filter(line -> line.contains(ApiSignatures.REQUIRES) && !released.contains(line))
                        .filter(line -> released.stream().anyMatch(each -> each.startsWith(typeOf(line) + " "))))
                .as("new methods without a default")
                .isEmpty();
    }

    private static Set<String> current(List<String> released) {
        ClassLoader loader = ReleasedApiTest.class.getClassLoader();
        return released.stream()
                .map(ReleasedApiTest::typeOf)
                .distinct()
                .filter(name -> ClassUtils.isPresent(name, loader))
                .flatMap(name -> ApiSignatures.of(ClassUtils.resolveClassName(name, loader)))
                .collect(Collectors.toSet());
    }

    private static String typeOf(String line) {
        return line.substring(0, line.indexOf(' '));
    }

    /** Leaves out members that mention an internal type, which applications cannot use. */
    private static List<String> documentedSignatures() throws IOException {
        Stream<String> starter = Stream.of(new PathMatchingResourcePatternResolver()
                        .getResources("classpath*:dev/concordat/participant/**/*.class"))
                .map(Resource::getDescription)
                .filter(file -> !file.contains("test-classes"))
                .map(file -> file.substring(file.lastIndexOf("dev/concordat/"), file.lastIndexOf(".class"))
                        .replace('/', '.'));
        return Stream.concat(starter, PROTOCOL.stream())
                .filter(ReleasedApiTest::isApi)
                .map(name -> ClassUtils.resolveClassName(name, ReleasedApiTest.class.getClassLoader()))
                .filter(type -> Modifier.isPublic(type.getModifiers()))
                .flatMap(ApiSignatures::of)
                .filter(line -> OWN_TYPE.matcher(line).results().allMatch(type -> isApi(type.group())))
                .distinct()
                .sorted()
                .toList();
    }

    private static boolean isApi(String type) {
        return PROTOCOL.contains(type) || STARTER.matcher(type).matches();
    }
}

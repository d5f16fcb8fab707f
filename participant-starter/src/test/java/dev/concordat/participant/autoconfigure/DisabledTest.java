package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.threads.BranchScopeAccessor;
import io.micrometer.context.ContextRegistry;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** Tests that nothing calls the starter with {@code concordat.enabled=false}. */
class DisabledTest {

    @Test
    void noAutoConfigurationContributesABean() {
        Class<?>[] ours = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.startsWith("dev.concordat."))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new);
        assertThat(ours).isNotEmpty();

        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ours))
                .withPropertyValues("concordat.enabled=false")
                .run(context -> assertThat(Arrays.asList(context.getBeanDefinitionNames()))
                        // Still needed: the template, the application's fence migration, and confirm after each try.
                        .filteredOn(name -> !name.matches(
                                ".*(Tcc.*|FlywayLocation.*|(Resource|Disabled|FenceMigration)AutoConfiguration)"))
                        .noneMatch(name -> name.contains("concordat")));
    }

    @Test
    void noLibraryLoadsTheStarterAsAService() throws IOException, URISyntaxException {
        Path classes = Path.of(NoDatabaseFilter.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());

        try (Stream<Path> files = Files.walk(classes.resolve("META-INF"))) {
            assertThat(files.filter(Files::isRegularFile).map(classes::relativize))
                    .noneMatch(file -> file.startsWith("META-INF/services")
                            && !file.toString().contains("dev.concordat."));
        }
    }

    @Test
    void enabledStarterRegistersWithContextPropagation() {
        ContextRegistry.getInstance().removeThreadLocalAccessor(BranchScopeAccessor.KEY);

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(LibraryHooksAutoConfiguration.class))
                .run(context -> assertThat(ContextRegistry.getInstance().getThreadLocalAccessors())
                        .hasAtLeastOneElementOfType(BranchScopeAccessor.class));
    }
}

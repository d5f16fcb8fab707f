package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.adapter.contextpropagation.BranchScopeAccessor;
import io.micrometer.context.ContextRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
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
                        // Still needed: the templates, the application's fence migration, and confirm after each try.
                        .filteredOn(
                                name -> !name.matches(
                                        ".*(Tcc.*|SagaOperations|FlywayLocation.*|(Resource|Disabled|FenceMigration)AutoConfiguration)"))
                        .noneMatch(name -> name.contains("concordat")));
    }

    @Test
    void noLibraryLoadsTheStarterAsAService() throws IOException {
        Resource[] files = new PathMatchingResourcePatternResolver().getResources("classpath*:META-INF/s*/**");

        List<String> ours = new ArrayList<>();
        for (Resource file : files) {
            String url = file.getURL().toString();
            if (url.contains("/participant-starter/") && file.isReadable()) {
                ours.add(url.substring(url.lastIndexOf("META-INF/")));
            }
        }
        assertThat(ours)
                .isNotEmpty()
                .noneMatch(file -> file.startsWith("META-INF/services/") && !file.contains("dev.concordat."));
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

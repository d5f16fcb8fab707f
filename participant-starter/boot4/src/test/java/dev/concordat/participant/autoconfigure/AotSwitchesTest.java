package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.spring.startup.AotSwitches;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

/** Tests the comparison with a build's switches. {@code AotIT} runs generated code. */
@ExtendWith(OutputCaptureExtension.class)
class AotSwitchesTest {

    private static final String DIFFERS = "differs from the build's";
    private static final Pattern CONDITION = Pattern.compile("@ConditionalOn\\w*(?:Property|Expression)\\([^)]*\\)");
    private static final Pattern KEY = Pattern.compile("concordat[a-z.-]*");

    private static ApplicationContextRunner builtWith(String name, String value) {
        MockEnvironment build = new MockEnvironment().withProperty(name, value);
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SettingsAutoConfiguration.class))
                .withBean("flagged", Object.class)
                .withInitializer(context -> ((BeanDefinitionRegistry) context)
                        .registerBeanDefinition(
                                "switches",
                                AotSwitches.definition(build, Map.of("flagged", "concordat.one-phase-commit"))));
    }

    @Test
    void stopsIfOnlyTheRunEnablesTheStarter() {
        builtWith("concordat.enabled", "false")
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(InvalidSettingException.class)
                        .hasMessageContaining("concordat.enabled is true, but it was false"));
    }

    @ParameterizedTest
    @CsvSource({
        "concordat.enabled, true, false",
        "concordat.discovery.type, '', etcd",
        "spring.reactor.context-propagation, limited, auto"
    })
    void warnsOfASwitchThatTheBuildHasFixed(String name, String built, String running, CapturedOutput output) {
        builtWith(name, built)
                .withPropertyValues(name + "=" + running)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(output.getAll().lines())
                .anyMatch(line -> line.contains(DIFFERS) && line.contains(name) && line.contains("ignored=" + running));
    }

    @Test
    void flagOfTheRunDecidesAboutItsBean(CapturedOutput output) {
        builtWith("concordat.one-phase-commit", "true")
                .run(context -> assertThat(context).doesNotHaveBean("flagged"));
        builtWith("concordat.one-phase-commit", "false")
                .withPropertyValues("concordat.one-phase-commit=on", "concordat.enabled=TRUE")
                .run(context -> assertThat(context).hasBean("flagged"));

        assertThat(output.getAll()).doesNotContain(DIFFERS);
    }

    @Test
    void everyPropertyThatAConditionReadsIsCompared() throws IOException {
        List<String> keys = new ArrayList<>();
        for (String module : List.of("autoconfigure", "boot3", "boot4")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    CONDITION
                            .matcher(Files.readString(file))
                            .results()
                            .flatMap(condition -> KEY.matcher(condition.group()).results())
                            .forEach(key -> keys.add(key.group()));
                }
            }
        }

        assertThat(keys)
                .as("use @ConditionalOnFlag, or add the property to AotSwitches")
                .contains("concordat.outbox.enabled")
                .isSubsetOf(AotSwitches.FIXED_BY_BUILD.keySet());
    }
}

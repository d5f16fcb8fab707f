package dev.concordat.coordinator.lra;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

class LraConfigurationTest {

    @Test
    void registersNoComponentByDefault() {
        try (var context = new AnnotationConfigApplicationContext(LraConfiguration.class.getPackageName())) {
            assertThat(context.getBeanDefinitionNames()).allMatch(name -> name.startsWith("org.springframework."));
        }
    }
}

package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.flyway.FlywayLocationPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Selects the fence's Flyway migration. It applies with the starter switched off too, because the migrations still run. */
@AutoConfiguration
@ConditionalOnClass(name = "org.flywaydb.core.Flyway")
class FenceMigrationAutoConfiguration {

    @Bean
    static FlywayLocationPostProcessor concordatFlywayLocationPostProcessor() {
        return new FlywayLocationPostProcessor();
    }
}

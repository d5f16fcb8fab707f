package dev.concordat.sample;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.support.SQLErrorCodeSQLExceptionTranslator;
import org.springframework.jdbc.support.SQLExceptionTranslator;

/**
 * Translates the lock timeouts of PostgreSQL (55P03) and MariaDB (1205) into Spring's locking failure exception. Spring's default translation by
 * SQLSTATE does not recognise them.
 */
@Configuration(proxyBeanMethods = false)
public class LockTimeouts {

    @Bean
    SQLExceptionTranslator errorCodes(Environment environment) {
        return new SQLErrorCodeSQLExceptionTranslator(environment.matchesProfiles("mariadb") ? "MySQL" : "PostgreSQL");
    }
}

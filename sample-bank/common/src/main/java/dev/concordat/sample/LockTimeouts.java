package dev.concordat.sample;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.support.SQLErrorCodeSQLExceptionTranslator;
import org.springframework.jdbc.support.SQLExceptionTranslator;

/**
 * Translates PostgreSQL's lock timeout (55P03) into Spring's locking failure exception. Spring's default translation by
 * SQLSTATE does not recognise it.
 */
@Configuration(proxyBeanMethods = false)
public class LockTimeouts {

    @Bean
    SQLExceptionTranslator postgresErrorCodes() {
        return new SQLErrorCodeSQLExceptionTranslator("PostgreSQL");
    }
}

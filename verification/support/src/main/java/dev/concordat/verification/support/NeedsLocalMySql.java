package dev.concordat.verification.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIf;

/** Skips a test that starts a {@link LocalMySql}, if there are no binaries for this platform. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf(
        value = "dev.concordat.verification.support.MySqlBinaries#isAvailable",
        disabledReason = "the bundled MariaDB runs only on Linux x86-64; set -Dtest.mysql to an installation")
public @interface NeedsLocalMySql {}

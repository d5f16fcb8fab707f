package dev.concordat.outbox;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Applies the starter's rule about stacks to the outbox. */
@AnalyzeClasses(packages = "dev.concordat.outbox", importOptions = ImportOption.DoNotIncludeTests.class)
class OutboxArchitectureTest {

    @ArchTest
    static final ArchRule onlyDetectionReadsStacks = noClasses()
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java\\.lang\\.(StackWalker.*|StackTraceElement)")
            .because("detection is closed to new cases (ADR 92)");
}

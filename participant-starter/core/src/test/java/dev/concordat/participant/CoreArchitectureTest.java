package dev.concordat.participant;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Instant;
import java.util.stream.Stream;

/** Checks the rules of the core that its dependencies cannot enforce. */
@AnalyzeClasses(packages = CoreArchitectureTest.BASE, importOptions = ImportOption.DoNotIncludeTests.class)
class CoreArchitectureTest {

    static final String BASE = "dev.concordat.participant";

    private static final String INTERNAL = BASE + ".internal.";
    private static final String[] PURE = {
        BASE + ".branch", INTERNAL + "transaction.branch", INTERNAL + "coordinator.request"
    };

    @ArchTest
    static final ArchRule knowsNoDatabaseAndNoHttpClient = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "java.sql..",
                    "javax.sql..",
                    "java.net.http..",
                    "org.springframework.web.client..",
                    "org.springframework.http.client..")
            .because("a resource need not be a database, and a call need not use HTTP");

    @ArchTest
    static final ArchRule protocolLogicUsesNoIoAndNoFramework = classes()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(Stream.concat(
                            Stream.of(PURE),
                            Stream.of(
                                    "dev.concordat.protocol",
                                    "dev.concordat.protocol.internal",
                                    "java.lang..",
                                    "java.time",
                                    "java.util",
                                    "java.util.concurrent",
                                    "java.util.concurrent.atomic",
                                    "java.util.function",
                                    "java.util.random",
                                    "java.util.regex",
                                    "java.util.stream",
                                    "org.jspecify.."))
                    .toArray(String[]::new))
            .because("the simulation runs it without a network or a database");

    @ArchTest
    static final ArchRule protocolLogicIsDeterministic = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.time\\.Clock|java\\.util\\.(Random|UUID|HashMap|HashSet)")
            .because("the simulation must be able to replay a seed");
}

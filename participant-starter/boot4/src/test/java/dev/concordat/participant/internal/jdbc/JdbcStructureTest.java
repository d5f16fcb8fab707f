package dev.concordat.participant.internal.jdbc;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks that each database product stays in its own package. */
@AnalyzeClasses(
        packages = "dev.concordat.participant.internal.jdbc",
        importOptions = ImportOption.DoNotIncludeTests.class)
class JdbcStructureTest {

    @ArchTest
    static final ArchRule onlyItsDialectKnowsPostgresql = noClasses()
            .that()
            .resideOutsideOfPackage("..jdbc.postgresql")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("..jdbc.postgresql", "org.postgresql..");

    @ArchTest
    static final ArchRule onlyItsDialectKnowsMySql = noClasses()
            .that()
            .resideOutsideOfPackage("..jdbc.mysql")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("..jdbc.mysql", "com.mysql..", "org.mariadb..");

    @ArchTest
    static final ArchRule packagesHaveNoCycle = slices().matching("dev.concordat.participant.internal.(**)")
            .should()
            .beFreeOfCycles();
}

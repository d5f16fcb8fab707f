package dev.concordat.participant;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.stream.Stream;

/** Keeps each optional library in its own package, and what guesses from stacks in {@code detection}. */
@AnalyzeClasses(packages = ArchitectureTest.BASE, importOptions = ImportOption.DoNotIncludeTests.class)
class AdapterArchitectureTest {

    private static final String INTERNAL = ArchitectureTest.BASE + ".internal.";
    private static final String ADAPTER = INTERNAL + "adapter.";

    /** The wiring that differs between versions of Spring Boot. */
    private static final String BOOT = INTERNAL + "spring.boot";

    private static final String DETECTION = INTERNAL + "detection";

    /**
     * An optional library.
     *
     * @param owner the package under {@code internal} that adapts it
     * @param packages its own packages, with their subpackages
     * @param users the packages under {@code internal} that may use it too, because their library builds on it
     */
    private record Library(String owner, List<String> packages, List<String> users) {

        Library alsoIn(String... names) {
            return new Library(owner, packages, List.of(names));
        }
    }

    private static final List<Library> LIBRARIES = List.of(
            library("adapter.actuator", "org.springframework.boot.actuate"),
            library("adapter.contextpropagation", "io.micrometer.context"),
            library("adapter.dubbo", "org.apache.dubbo"),
            library("adapter.dynamicdatasource", "com.baomidou"),
            library("adapter.eclipselink", "org.eclipse.persistence"),
            library("adapter.feign", "feign"),
            library("adapter.flyway", "org.flywaydb"),
            library("adapter.grpc", "io.grpc", "org.springframework.grpc"),
            library("adapter.hibernate", "org.hibernate"),
            library("adapter.httpcomponents", "org.apache.hc"),
            library("adapter.integration", "org.springframework.integration"),
            // RequestForwarder and ClientRedirects use the JDK's client too; see ArchitectureTest.
            library("adapter.jdkhttp"),
            library("adapter.jpa", "jakarta.persistence", "org.springframework.orm")
                    .alsoIn("adapter.eclipselink", "adapter.hibernate"),
            library("adapter.micrometer", "io.micrometer.core"),
            library("adapter.mybatis", "org.apache.ibatis", "org.mybatis"),
            library("adapter.okhttp", "okhttp3", "okio", "retrofit2"),
            library("adapter.reactor", "reactor", "org.reactivestreams").alsoIn("adapter.webflux"),
            library("adapter.resilience4j", "io.github.resilience4j"),
            library("adapter.rocketmq", "org.apache.rocketmq"),
            library("adapter.security", "org.springframework.security"),
            library("adapter.servlet", "jakarta.servlet", "org.springframework.web.servlet"),
            library("adapter.shedlock", "net.javacrumbs.shedlock"),
            library("adapter.springcloud", "org.springframework.cloud"),
            library("adapter.springweb", "org.springframework.web.client", "org.springframework.http.client")
                    .alsoIn("adapter.webflux"),
            library("adapter.webflux", "org.springframework.web.reactive", "org.springframework.web.server"),
            library("jdbc.mysql", "com.mysql", "org.mariadb"),
            library("jdbc.postgresql", "org.postgresql"),
            library("jdbc.pool", "com.zaxxer", "com.mchange", "io.agroal", "org.apache.commons", "org.apache.tomcat"),
            library("jdbc.pool", "com.alibaba.druid").alsoIn("jdbc.connection"));

    private static Library library(String owner, String... packages) {
        return new Library(owner, List.of(packages), List.of());
    }

    /** The public facades and the auto-configuration lie outside {@code internal}. */
    @ArchTest
    static void eachLibraryStaysInItsPackage(JavaClasses all) {
        for (Library library : LIBRARIES) {
            noClasses()
                    .that()
                    .resideInAPackage(INTERNAL + ".")
                    .and()
                    .resideOutsideOfPackage(BOOT)
                    .and()
                    .resideOutsideOfPackages(Stream.concat(Stream.of(library.owner()), library.users().stream())
                            .map(name -> INTERNAL + name)
                            .toArray(String[]::new))
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(
                            library.packages().stream().map(name -> name + "..").toArray(String[]::new)))
                    .because("an upgrade of the library should touch only " + library.owner())
                    .check(all);
        }
    }

    @ArchTest
    static void everyAdapterIsListed(JavaClasses all) {
        assertThat(all.stream()
                        .map(JavaClass::getPackageName)
                        .filter(name -> name.startsWith(ADAPTER))
                        .distinct())
                .isSubsetOf(LIBRARIES.stream()
                        .map(library -> INTERNAL + library.owner())
                        .toList());
    }

    @ArchTest
    static final ArchRule onlyFacadesAndWiringUseAdapters = noClasses()
            .that()
            .resideInAPackage(INTERNAL + ".")
            .and()
            .resideOutsideOfPackages(ADAPTER + ".", BOOT)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(ADAPTER + ".")
            .because("the rest must work without any optional library");

    @ArchTest
    static final ArchRule onlyDetectionReadsStacks = noClasses()
            .that()
            .resideOutsideOfPackage(DETECTION)
            .should()
            .dependOnClassesThat()
            .haveNameMatching("java\\.lang\\.(StackWalker.*|StackTraceElement)")
            .orShould()
            .callMethodWhere(target(nameMatching("getStackTrace|getAllStackTraces")))
            .because("detection is closed to new cases (ADR 92)");

    @ArchTest
    static final ArchRule detectionOnlyAnswersQuestions = noClasses()
            .that()
            .resideInAPackage(DETECTION)
            .should()
            .dependOnClassesThat(resideInAnyPackage(ArchitectureTest.BASE + "..")
                    .and(not(resideInAnyPackage(DETECTION, INTERNAL + "support"))));
}

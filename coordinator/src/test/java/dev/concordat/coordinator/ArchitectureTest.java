package dev.concordat.coordinator;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.Architectures;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.stereotype.Component;

/**
 * Enforces the dependencies between packages. A rule that no longer helps is changed by an ADR, not by an
 * exception here.
 */
@AnalyzeClasses(packages = "dev.concordat.coordinator", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    private static final String BASE = "dev.concordat.coordinator";
    private static final String TRANSACTION = BASE + ".transaction..";
    private static final String LOG = BASE + ".log..";
    private static final String RAFT = BASE + ".log.raft..";
    private static final String AUDIT = BASE + ".cli.audit..";
    private static final String AUDIT_RULES = BASE + ".cli.audit.rules..";
    private static final String CLI = BASE + ".cli";
    private static final String CLIENT = BASE + ".cli.client..";
    private static final String WIRE = BASE + ".log.wire..";

    /**
     * Every package of the node, from the top layer to the bottom one, with the packages that may depend on
     * it.
     */
    private static final Map<String, List<String>> ALLOWED_DEPENDENTS = Map.ofEntries(
            Map.entry("config", List.of()),
            Map.entry("rest", List.of("cut", "config", "history")),
            Map.entry("cluster", List.of("config")),
            Map.entry("history", List.of("config")),
            Map.entry("console", List.of("config")),
            Map.entry("lra", List.of("config")),
            Map.entry("docs", List.of()),
            Map.entry("action", List.of("rest", "cluster", "lra")),
            Map.entry("openapi", List.of("config")),
            Map.entry(
                    "web",
                    List.of(
                            "action",
                            "lra",
                            "cut",
                            "deadlock",
                            "heartbeat",
                            "listeners",
                            "rest",
                            "cluster",
                            "history",
                            "console",
                            "docs",
                            "openapi",
                            "config")),
            Map.entry("observability", List.of("lra", "cut", "deadlock", "heartbeat", "config")),
            Map.entry("dispatch", List.of("lra", "config")),
            Map.entry("deadline", List.of("config")),
            Map.entry("discovery", List.of("config")),
            Map.entry("deadlock", List.of()),
            Map.entry("heartbeat", List.of("rest")),
            Map.entry("listeners", List.of()),
            Map.entry("cut", List.of()),
            Map.entry("log.raft", List.of("config")),
            Map.entry(
                    "runtime",
                    List.of(
                            "action",
                            "openapi",
                            "lra",
                            "cut",
                            "deadlock",
                            "heartbeat",
                            "listeners",
                            "rest",
                            "cluster",
                            "console",
                            "web",
                            "observability",
                            "dispatch",
                            "deadline",
                            "config")),
            Map.entry(
                    "log",
                    List.of(
                            "cut",
                            "deadlock",
                            "heartbeat",
                            "listeners",
                            "log.raft",
                            "runtime",
                            "cluster",
                            "console",
                            "history",
                            "observability",
                            "dispatch",
                            "config",
                            "cli")),
            Map.entry(
                    "security",
                    List.of(
                            "action",
                            "openapi",
                            "lra",
                            "cut",
                            "deadlock",
                            "heartbeat",
                            "listeners",
                            "web",
                            "rest",
                            "cluster",
                            "history",
                            "console",
                            "dispatch",
                            "config")),
            Map.entry(
                    "loop",
                    List.of(
                            "lra",
                            "discovery",
                            "cut",
                            "deadlock",
                            "heartbeat",
                            "cluster",
                            "console",
                            "dispatch",
                            "deadline",
                            "history",
                            "log.raft",
                            "config")),
            Map.entry("health", List.of("lra", "config", "log.raft", "observability", "runtime")),
            Map.entry("tls", List.of("config")),
            Map.entry(
                    "transaction",
                    List.of(
                            "action",
                            "openapi",
                            "lra",
                            "cut",
                            "deadlock",
                            "heartbeat",
                            "listeners",
                            "rest",
                            "cluster",
                            "history",
                            "console",
                            "observability",
                            "dispatch",
                            "deadline",
                            "log.raft",
                            "runtime",
                            "log",
                            "config")),
            Map.entry("cli", List.of()),
            Map.entry("cli.audit", List.of("cli")),
            Map.entry("cli.aot", List.of("cli", "config")),
            Map.entry("cli.client", List.of("cli.audit", "cli", "cli.aot")));

    @ArchTest
    static final ArchRule COMMANDS_ARE_NOT_NAMED_LIKE_QUERIES = noMethods()
            .that()
            .haveRawReturnType(void.class)
            .should()
            .haveNameMatching("(is|has)([A-Z].*)?")
            .because("a call would read as a query whose result is ignored");

    @ArchTest
    static final ArchRule LAYER_DEPENDENCIES = layerRule();

    private static ArchRule layerRule() {
        Architectures.LayeredArchitecture layers = layeredArchitecture().consideringOnlyDependenciesInLayers();
        for (String layer : new TreeSet<>(ALLOWED_DEPENDENTS.keySet())) {
            layers = layers.layer(layer).definedBy(packagesOf(layer));
        }
        for (String layer : new TreeSet<>(ALLOWED_DEPENDENTS.keySet())) {
            String[] above = ALLOWED_DEPENDENTS.getOrDefault(layer, List.of()).toArray(String[]::new);
            layers = above.length == 0
                    ? layers.whereLayer(layer).mayNotBeAccessedByAnyLayer()
                    : layers.whereLayer(layer).mayOnlyBeAccessedByLayers(above);
        }
        return layers.because("dependencies point one way");
    }

    /** The log's adapter is a layer of its own. */
    private static String[] packagesOf(String layer) {
        return switch (layer) {
            case "log" -> new String[] {BASE + ".log", WIRE};
            case "cli" -> new String[] {CLI};
            default -> new String[] {BASE + "." + layer + ".."};
        };
    }

    @ArchTest
    static final ArchRule EVERY_PACKAGE_IS_IN_A_LAYER = classes()
            .should()
            .resideInAnyPackage(Stream.concat(
                            Stream.of(BASE),
                            ALLOWED_DEPENDENTS.keySet().stream().flatMap(layer -> Stream.of(packagesOf(layer))))
                    .toArray(String[]::new))
            .because("no rule would check an unlisted package");

    @ArchTest
    static final ArchRule NO_CYCLES_IN_WEB =
            slices().matching(BASE + ".web.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_CYCLES = slices().matching(BASE + ".(*)..")
            .should()
            .beFreeOfCycles()
            .because("packages in a cycle cannot be understood separately");

    @ArchTest
    static final ArchRule NO_BEAN_VALIDATION_OR_ASPECTS = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("jakarta.validation..", "org.springframework.validation.annotation..", "org.aspectj..")
            .because("a node makes no validator and looks for no aspects, as that takes long at each start");

    @ArchTest
    static final ArchRule CORE_DEPENDS_ON_VALUES_ONLY = classes()
            .that()
            .resideInAPackage(TRANSACTION)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                    TRANSACTION,
                    "dev.concordat.protocol..",
                    "java.lang..",
                    "java.time..",
                    "java.util..",
                    "org.pcollections..",
                    "org.jspecify.."))
            .because("the core must run in a simulator");

    @ArchTest
    static final ArchRule CORE_IS_PURE = noClasses()
            .that()
            .resideInAPackage(TRANSACTION)
            .should()
            .dependOnClassesThat(named(
                    "java.time.Clock",
                    "java.time.InstantSource",
                    "java.util.Random",
                    "java.util.SplittableRandom",
                    "java.util.HashMap",
                    "java.util.HashSet",
                    "java.util.IdentityHashMap",
                    "java.lang.Thread",
                    "java.util.Timer"))
            .orShould()
            .dependOnClassesThat(
                    resideInAnyPackage("java.util.concurrent..", "java.util.random..", "java.io..", "java.nio.."))
            .orShould()
            .accessTargetWhere(unorderedOrClockedCall())
            .because("replicas must compute the same effects in the same order from the same entries");

    @ArchTest
    static final ArchRule RATIS_IN_ONE_PLACE = noClasses()
            .that()
            .resideOutsideOfPackage(RAFT)
            .should()
            .dependOnClassesThat(resideInAPackage("org.apache.ratis.."))
            .because("another Raft would touch one package");

    @ArchTest
    static final ArchRule WIRE_FORMAT_IN_ONE_PLACE = noClasses()
            .that()
            .resideOutsideOfPackages(BASE + ".log", WIRE)
            .should()
            .dependOnClassesThat(resideInAnyPackage(WIRE, "com.google.protobuf.."))
            .because("the format of the log changes by its version, not by accident");

    @ArchTest
    static final ArchRule SPRING_STAYS_OUTSIDE = noClasses()
            .that()
            .resideInAnyPackage(TRANSACTION, LOG)
            .should()
            .dependOnClassesThat(resideInAPackage("org.springframework.."))
            .because("what decides and what replicates must be testable without a container");

    @ArchTest
    static final ArchRule JDBC_IN_ONE_PLACE = noClasses()
            .that()
            .resideOutsideOfPackages(BASE + ".history", AUDIT)
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "java.sql..", "javax.sql..", "org.springframework.jdbc..", "org.springframework.data.."))
            .because("no decision rests on a database");

    @ArchTest
    static final ArchRule HTTP_CLIENT_IN_ONE_PLACE = noClasses()
            .that()
            .resideOutsideOfPackages(BASE + ".dispatch.http..", BASE + ".config..", CLIENT)
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("org.apache.hc..", "java.net.http..", "org.springframework.web.client.."))
            .because("another transport should change one package");

    @ArchTest
    static final ArchRule AUDIT_STANDS_ALONE = classes()
            .that()
            .resideInAPackage(AUDIT)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                    AUDIT,
                    CLIENT,
                    "dev.concordat.protocol..",
                    "java..",
                    "picocli..",
                    "tools.jackson..",
                    "org.jspecify.."))
            .because("the audit uses only the public API");

    @ArchTest
    static final ArchRule NODE_DOES_NOT_DEPEND_ON_AUDIT = noClasses()
            .that()
            .resideOutsideOfPackages(BASE, AUDIT, CLI)
            .should()
            .dependOnClassesThat(resideInAnyPackage(AUDIT, CLI))
            .because("the audit must be independent of the node that it checks");

    @ArchTest
    static final ArchRule AUDIT_RULES_ARE_PURE = classes()
            .that()
            .resideInAPackage(AUDIT_RULES)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                    AUDIT_RULES,
                    "dev.concordat.protocol..",
                    "java.lang..",
                    "java.time..",
                    "java.util",
                    "java.util.function..",
                    "java.util.stream..",
                    "org.jspecify.."))
            .because("every rule must be testable without a database");

    @ArchTest
    static final ArchRule AUDIT_RULES_HAVE_NO_CLOCK = noClasses()
            .that()
            .resideInAPackage(AUDIT_RULES)
            .should()
            .accessTargetWhere(unorderedOrClockedCall())
            .because("the same evidence must always give the same findings");

    @ArchTest
    static final ArchRule RAFT_INTERNALS_ARE_NOT_PUBLIC = classes()
            .that()
            .resideInAPackage(RAFT)
            .and()
            .areTopLevelClasses()
            .and(DescribedPredicate.not(simplyNamed(
                    "RatisLog",
                    "RaftOptions",
                    "NodeIdRenewal",
                    "ClusterClock",
                    "LogStartException",
                    "BackupRestorer",
                    "DurableFiles",
                    "NoRatisMetrics")))
            .should()
            .notBePublic()
            .because("other packages need only the adapter's entry points, and Ratis its service");

    @ArchTest
    static final ArchRule COMPONENTS_ARE_FOUND = classes()
            .that()
            .areMetaAnnotatedWith(Component.class)
            .and()
            .doNotBelongToAnyOf(CoordinatorApplication.class)
            .should()
            .resideInAnyPackage(Stream.of(CoordinatorApplication.class
                            .getAnnotation(SpringBootApplication.class)
                            .scanBasePackages())
                    .map(name -> name + "..")
                    .toArray(String[]::new))
            .because("component scanning would silently miss a component elsewhere");

    @ArchTest
    static final ArchRule NULLNESS_IS_DECLARED = classes()
            .that()
            .resideOutsideOfPackage(WIRE)
            .should(resideInNullMarkedPackage())
            .because("NullAway checks only what is marked");

    private static DescribedPredicate<JavaClass> named(String... names) {
        Set<String> all = Set.of(names);
        return DescribedPredicate.describe("one of " + List.of(names), type -> all.contains(type.getName()));
    }

    private static DescribedPredicate<JavaClass> simplyNamed(String... names) {
        Set<String> all = Set.of(names);
        return DescribedPredicate.describe("one of " + List.of(names), type -> all.contains(type.getSimpleName()));
    }

    /** {@code Set.of} and {@code Map.of} iterate differently from run to run. */
    private static DescribedPredicate<JavaAccess<?>> unorderedOrClockedCall() {
        Map<String, Set<String>> forbidden = Map.of(
                "java.util.Set", Set.of("of", "copyOf"),
                "java.util.Map", Set.of("of", "copyOf", "ofEntries"),
                "java.lang.System", Set.of("currentTimeMillis", "nanoTime"),
                "java.lang.Math", Set.of("random"),
                "java.time.Instant", Set.of("now"));
        return DescribedPredicate.describe("a clock, randomness or an unordered collection", access -> {
            AccessTarget target = access.getTarget();
            return forbidden.getOrDefault(target.getOwner().getName(), Set.of()).contains(target.getName());
        });
    }

    private static ArchCondition<JavaClass> resideInNullMarkedPackage() {
        return new ArchCondition<>("reside in a package that is @NullMarked") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                boolean marked = type.getPackage().isAnnotatedWith(NullMarked.class);
                events.add(new SimpleConditionEvent(type, marked, type.getPackageName() + " is not @NullMarked"));
            }
        };
    }
}

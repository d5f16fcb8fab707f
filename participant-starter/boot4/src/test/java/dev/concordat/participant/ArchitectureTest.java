package dev.concordat.participant;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/** Checks the rules of docs/internals/architecture.md that span the starter's modules. */
@AnalyzeClasses(packages = ArchitectureTest.BASE, importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {

    static final String BASE = "dev.concordat.participant";

    /** The types that applications may use, relative to the base package. All others are internal or not public. */
    static final Set<String> API = Set.of(
            "BranchRefusedException",
            "GlobalDeadlockException",
            "GlobalTransaction",
            "GlobalTransactionAbortedException",
            "GlobalTransactionCallback",
            "GlobalTransactionContext",
            "GlobalTransactionException",
            "GlobalTransactionOptions",
            "GlobalTransactionTemplate",
            "GlobalTransactional",
            "IdempotencyKeyInUseException",
            "IdempotencyKeyReusedException",
            "InvalidIdempotencyKeyException",
            "InvalidSagaIdException",
            "LastWriterWins",
            "ResultUnavailableException",
            "UnstorableResultException",
            "Prepare",
            "Propagation",
            "SagaAbortedException",
            "SagaNotSuspendedException",
            "SagaOperations",
            "SagaStatus",
            "SnapshotUnavailableException",
            "StrayThreadException",
            "TurnFailure",
            "ToleratesRollback",
            "UnknownOutcomeException",
            "autoconfigure.ConcordatConnectionDetails",
            "autoconfigure.ConcordatProperties",
            "branch.BranchKey",
            "branch.CancelReason",
            "hibernate.CacheIntegrator",
            "lock.DistributedLocks",
            "lock.FencingTokens",
            "lock.StaleTokenException",
            "lock.TimedLock",
            "propagation.BranchPropagationFilter",
            "propagation.BranchPropagationInterceptor",
            "propagation.FeignPropagation",
            "propagation.GrpcClientPropagation",
            "propagation.GrpcServerPropagation",
            "propagation.HttpComponentsPropagation",
            "propagation.OkHttpPropagation",
            "propagation.OutgoingCalls",
            "propagation.PropagatingHttpClient",
            "propagation.PropagationHosts",
            "retry.TransientFailures",
            "spi.CommitOutcome",
            "spi.Enlister",
            "spi.Enlistment",
            "spi.OutcomeListener",
            "spi.ParticipantResource",
            "spi.PreparedBranch",
            "spi.RollbackOutcome",
            "spi.VoteOutcome",
            "tcc.CannotCancelException",
            "tcc.TccBranch",
            "tcc.TccCompletedEvent",
            "tcc.TccContext",
            "threads.BranchScopePropagator");

    private static final String INTERNAL = BASE + ".internal.";
    private static final String AUTOCONFIGURE = BASE + ".autoconfigure";

    @ArchTest
    static final ArchRule commandsAreNotNamedLikeQueries = noMethods()
            .that()
            .haveRawReturnType(void.class)
            .should()
            .haveNameMatching("(is|has)([A-Z].*)?")
            .because("a call would read as a query whose result is ignored");

    @ArchTest
    static void onlyTheApiIsPublicOutsideInternal(JavaClasses all) {
        assertThat(topLevel(all)
                        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                        .map(JavaClass::getName)
                        .filter(name -> !name.startsWith(INTERNAL))
                        .map(name -> name.substring(BASE.length() + 1)))
                .containsExactlyInAnyOrderElementsOf(API);
    }

    @ArchTest
    static void autoconfigureHoldsOnlyConfiguration(JavaClasses all) {
        assertThat(topLevel(all)
                        .filter(type -> type.getPackageName().equals(AUTOCONFIGURE))
                        .filter(type -> !isConfiguration(type))
                        .map(JavaClass::getSimpleName))
                .as("run-time classes, which belong under internal")
                .isEmpty();
    }

    private static boolean isConfiguration(JavaClass type) {
        return Stream.of(Configuration.class, ConfigurationProperties.class, Conditional.class)
                        .anyMatch(type::isMetaAnnotatedWith)
                || Stream.of(
                                Condition.class,
                                AutoConfigurationImportFilter.class,
                                FailureAnalyzer.class,
                                ConnectionDetails.class)
                        .anyMatch(type::isAssignableTo)
                || isStatelessHelper(type);
    }

    /** Such as the functions that validate properties and convert them to the settings of an internal class. */
    private static boolean isStatelessHelper(JavaClass type) {
        return Stream.concat(type.getFields().stream(), type.getMethods().stream())
                .allMatch(member -> member.getModifiers().contains(JavaModifier.STATIC));
    }

    @ArchTest
    static final ArchRule nothingDependsOnAutoconfigure = noClasses()
            .that()
            .resideOutsideOfPackage(AUTOCONFIGURE)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(AUTOCONFIGURE);

    /** An adapter installs its own public facade in the application's beans. */
    @ArchTest
    static final ArchRule packagesHaveNoCycles = slices().matching("dev.concordat.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(
                    resideInAnyPackage(internal("adapter")),
                    resideInAnyPackage(BASE + ".propagation", BASE + ".threads"));

    @ArchTest
    static final ArchRule callsAreIndependentOfJdbc = noClasses()
            .that()
            .resideInAnyPackage(INTERNAL + "adapter.servlet", BASE + ".propagation")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.sql..", "javax.sql..")
            .because("a resource need not be a database");

    @ArchTest
    static final ArchRule onlyTheClientSendsRequestsOfItsOwn = noClasses()
            .that()
            .resideOutsideOfPackages(internal("coordinator.client", "coordinator.discovery"))
            .and()
            .haveNameNotMatching(
                    ".*\\.(PropagatingHttpClient|JdkHttpAdapter|JdkClientBuilders|RequestForwarder|ForwardingClient|ClientRedirects|JdkClientBeanPostProcessor)\\b.*")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.net.http..")
            .because("retries and timeouts of requests to the coordinators are decided in one place");

    @ArchTest
    static final ArchRule branchKeysNameTheirCluster = noClasses()
            .should()
            .callConstructor(BranchKey.class, TransactionId.class, BranchId.class)
            .because("recovery would inquire about such a branch at the default cluster, which may not be its own");

    @ArchTest
    static void everyPackageIsNullMarked(JavaClasses all) {
        assertThat(topLevel(all).map(JavaClass::getPackage).distinct())
                .allMatch(each -> each.isAnnotatedWith(NullMarked.class));
    }

    private static String[] internal(String... names) {
        return Stream.of(names).map(name -> INTERNAL + name + "..").toArray(String[]::new);
    }

    private static Stream<JavaClass> topLevel(JavaClasses all) {
        return all.stream()
                .filter(JavaClass::isTopLevelClass)
                .filter(type -> !type.getSimpleName().equals("package-info"));
    }
}

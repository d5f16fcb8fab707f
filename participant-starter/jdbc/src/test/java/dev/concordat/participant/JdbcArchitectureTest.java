package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Limits the cycles among the classes of the JDBC layer, so that each class can be understood from those below it. */
@AnalyzeClasses(packages = JdbcArchitectureTest.JDBC, importOptions = ImportOption.DoNotIncludeTests.class)
class JdbcArchitectureTest {

    static final String JDBC = "dev.concordat.participant.internal.jdbc";

    @ArchTest
    static void classesOfAConnectionFormNoCycle(JavaClasses all) {
        assertThat(cycles(all, "connection")).isEmpty();
    }

    /** These share their locks, and each calls back the one that has created it. */
    @ArchTest
    static void onlyAHeldTransactionAndItsPartsFormACycle(JavaClasses all) {
        List<String> held =
                List.of("HeldTransactions", "HeldTransaction", "ConversationLock", "CallEnlistment", "HeldWork");

        assertThat(cycles(all, "conversation"))
                .allSatisfy(cycle -> assertThat(cycle).isSubsetOf(held));
    }

    /** Returns the groups of top-level classes in which each uses every other, directly or indirectly. */
    private static Set<Set<String>> cycles(JavaClasses all, String subpackage) {
        Map<String, Set<String>> uses = new HashMap<>();
        for (JavaClass type : all.getPackage(JDBC + "." + subpackage).getClasses()) {
            type.getDirectDependenciesFromSelf().stream()
                    .map(Dependency::getTargetClass)
                    .map(JavaClass::getBaseComponentType)
                    .filter(target -> target.getPackageName().equals(type.getPackageName()))
                    .map(JdbcArchitectureTest::topLevelName)
                    .forEach(uses.computeIfAbsent(topLevelName(type), name -> new HashSet<>())::add);
        }
        assertThat(uses).isNotEmpty();
        return uses.keySet().stream()
                .map(name -> reachable(uses, name).stream()
                        .filter(other -> reachable(uses, other).contains(name))
                        .collect(Collectors.toCollection(TreeSet::new)))
                .filter(group -> group.size() > 1)
                .collect(Collectors.toSet());
    }

    private static Set<String> reachable(Map<String, Set<String>> uses, String start) {
        Set<String> found = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>(List.of(start));
        while (!pending.isEmpty()) {
            uses.getOrDefault(pending.pop(), Set.of()).stream()
                    .filter(found::add)
                    .forEach(pending::push);
        }
        return found;
    }

    private static String topLevelName(JavaClass type) {
        return type.getEnclosingClass().map(JdbcArchitectureTest::topLevelName).orElse(type.getSimpleName());
    }
}

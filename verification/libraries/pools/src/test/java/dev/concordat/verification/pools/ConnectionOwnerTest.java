package dev.concordat.verification.pools;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import dev.concordat.outbox.OutboxHeaders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that only {@code BorrowedConnection} changes connections, in the starter and in the outbox. */
@AnalyzeClasses(
        packages = {"dev.concordat.participant", "dev.concordat.outbox"},
        importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
@Tag("slow")
class ConnectionOwnerTest {

    private static final Pattern CHANGE = Pattern.compile("abort|set(?!Savepoint|Connection$).+");

    /** String literals with SQL whose effect outlives the transaction. */
    private static final Pattern SESSION_SQL = Pattern.compile(
            "\"(set (session|role|@)|set \" \\+ SETTING|session [%{])|\"[^\"\n]*(set_config\\([^\"\n]*false\\)|get_lock\\(|advisory_lock\\()");

    @ArchTest
    static void onlyTheOwnerCallsTheSettersOfAConnection(JavaClasses classes) {
        assertThat(classes.contain(OutboxHeaders.class)).isTrue();
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.BorrowedConnection\\b.*")
                // Sets up the new connections of the starter's own pools.
                .and()
                .doNotHaveFullyQualifiedName("dev.concordat.participant.internal.jdbc.pool.Login")
                // Returns what undoes its change.
                .and()
                .doNotHaveFullyQualifiedName("dev.concordat.participant.internal.jdbc.dialect.NetworkTimeouts")
                .should()
                .accessTargetWhere(
                        DescribedPredicate.describe("a connection is changed", ConnectionOwnerTest::isChange))
                .because("pools do not undo changes; use BorrowedConnection")
                .check(classes);
    }

    /** A wrapper that forwards the application's own call changes nothing itself. */
    private static boolean isChange(JavaAccess<?> access) {
        JavaClass origin = access.getOriginOwner();
        boolean forwards = origin.isAssignableTo(Connection.class)
                && access.getOrigin().getName().equals(access.getName());
        return access.getTargetOwner().isAssignableTo(Connection.class)
                && CHANGE.matcher(access.getName()).matches()
                && !forwards;
    }

    /** A class in this list must undo its setting through {@code BorrowedConnection}, and have a {@link Scenario}, unless it sets up a pool of the starter. */
    @Test
    void onlyKnownClassesContainSqlThatChangesASession() throws IOException {
        Set<String> found = new TreeSet<>();
        for (String module : Set.of("core", "jdbc", "features", "libraries", "outbox")) {
            try (Stream<Path> files = Files.walk(Path.of("../../../participant-starter", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (SESSION_SQL.matcher(Files.readString(file)).find()) {
                        found.add(file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }

        assertThat(found)
                .containsExactly(
                        "LockTimeouts",
                        "MySqlFence",
                        "MySqlReadOnlySession",
                        "MySqlSessions",
                        "MySqlTableSql",
                        "MySqlTccStore",
                        "MySqlVariables",
                        "PostgresDriver",
                        "PostgresReadOnlySession",
                        "PostgresSessions",
                        "PostgresTableSql",
                        "PreparedTransactions");
    }
}

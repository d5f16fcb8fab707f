package dev.concordat.verification.reads;

import static dev.concordat.verification.site.SharedServers.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.SnapshotUnavailableException;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.LocalPostgres;
import java.sql.Connection;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.ResponseEntity;
import reactor.core.publisher.Mono;

/** Tests PostgreSQL's catalog changes, and the results that are evaluated too late. */
@Tag("slow")
@Tag("postgresql")
class PostgresRightOrFailsIT extends RightOrFailsCases {

    private final LocalPostgres postgres = InstalledPostgres.preferredIn(LocalPostgres::start);

    record Report(String title, Object rows) {}

    @Override
    Database createDatabase() {
        return postgres.createDatabase();
    }

    @Override
    Database createReader(Database owner, boolean identifies) {
        String role = owner.name() + "_reader";
        execute(postgres.admin(), "create role " + role + " login password 'reader'");
        execute(owner, "grant select on wallet to " + role);
        return new Database(owner.name(), owner.url(), role, "reader");
    }

    @AfterAll
    @Override
    void stop() {
        super.stop();
        postgres.close();
    }

    private void executeAsAdmin(String... statements) {
        execute(
                new Database(
                        database.name(),
                        database.url(),
                        postgres.admin().user(),
                        postgres.admin().password()),
                statements);
    }

    @Test
    void swappedSchemasFailTheRead() {
        execute(database, "create schema a; create schema b; create table a.t (n int); create table b.t (n int)");

        assertChangeFailsTheRead("table a.t", "alter schema a rename to c; alter schema b rename to a");
    }

    @Test
    void swappedColumnsFailTheRead() {
        execute(database, "create table pair (a int, b int)");

        assertChangeFailsTheRead("select a from pair", "alter table pair drop a; alter table pair rename b to a");
    }

    @Test
    void attachedDetachedAndDroppedPartitionsFailTheRead() {
        execute(database, "create table log (n int) partition by list (n); create table log1 (n int)");
        String attach = "alter table log attach partition log1 for values in (1)";

        assertChangeFailsTheRead("table log", attach);
        assertChangeFailsTheRead("table log", "alter table log detach partition log1");
        execute(database, attach);
        assertChangeFailsTheRead("table log", "drop table log1");
    }

    @Test
    void changesThatKeepTheRowsDoNotFailTheRead() throws Exception {
        execute(
                database,
                "create table \"Odd name\" (n int primary key) partition by list (n)",
                "create table odd1 partition of \"Odd name\" for values in (1); insert into odd1 values (1)",
                "create view odd as select n from \"Odd name\"");

        assertThat(service.read(() -> {
                    execute(
                            database,
                            "alter table \"Odd name\" add note text; create index on odd1 (n); analyze; grant select on odd to public",
                            "begin; create or replace view odd as select 2 as n; rollback");
                    return jdbc.queryForList("table odd", Integer.class);
                }))
                .containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void truncatedTableFailsTheReadAlthoughItsLockIsGone(boolean byError) {
        assertThatThrownBy(() -> service.read(() -> {
                    execute(database, "truncate secret");
                    try (Connection connection = service.dataSource("main").getConnection();
                            Statement statement = connection.createStatement()) {
                        connection.setAutoCommit(false);
                        Savepoint savepoint = byError ? null : connection.setSavepoint();
                        statement.execute("table secret");
                        if (byError) {
                            assertThatThrownBy(() -> statement.execute("select 1 / 0"))
                                    .hasMessageContaining("zero");
                        } else {
                            connection.rollback(savepoint);
                        }
                        connection.rollback();
                        return 0;
                    }
                }))
                .isInstanceOf(SnapshotUnavailableException.class)
                .hasMessageContaining("secret");
    }

    @Test
    void sequenceFailsTheRead() {
        execute(database, "create sequence counter");

        assertRejected("select last_value from counter", "is a sequence");
    }

    @Test
    void tableOfALogicalSubscriptionFailsTheRead() {
        execute(database, "create table mirror (n int)");
        executeAsAdmin("insert into pg_subscription_rel values (1, 'mirror'::regclass, 'r', null)");

        assertRejected("table mirror", "logical replication");
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The futures are the results under test.
    Stream<Callable<Object>> lazyResults() {
        Callable<Stream<Long>> rows = () -> Stream.of(1).map(each -> balance(jdbc));
        return Stream.of(
                rows::call,
                () -> rows.call().iterator(),
                () -> Mono.fromCallable(() -> balance(jdbc)),
                () -> (LongSupplier) () -> balance(jdbc),
                () -> new CompletableFuture<>().thenApply(start -> balance(jdbc)),
                () -> CompletableFuture.completedFuture(rows.call()),
                () -> ResponseEntity.ok(List.of(new Report("all", Map.of("rows", Optional.of(rows.call()))))));
    }

    @ParameterizedTest
    @MethodSource("lazyResults")
    void resultThatIsEvaluatedLaterFailsTheRead(Callable<Object> method) {
        assertThatThrownBy(() -> service.read(method))
                .isExactlyInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("evaluated after the snapshot is released");
    }

    @Test
    void loadedResultIsReturned() throws Exception {
        assertThat(service.read(() -> CompletableFuture.completedFuture(new Report("all", jdbc.queryForList(BALANCE)))))
                .isCompletedWithValue(new Report("all", List.of(Map.of("balance", 100L))));
    }
}

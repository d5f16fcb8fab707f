package dev.concordat.participant.internal.jdbc.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.recovery.delivery.DirectOrders;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.RefusedVoteException;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests which role prepares a branch and which schema holds its fence row, regardless of the application's session
 * settings.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("postgresql")
class RolesIT {

    private final LocalPostgres server = LocalPostgres.start();
    private final Database database = server.createDatabase();
    private final Database admin = as(server.admin().user(), server.admin().password());
    private final JdbcFixture fixture = new JdbcFixture(database);

    private Database as(String user, String password) {
        return new Database(database.name(), database.url(), user, password);
    }

    @BeforeAll
    void createRoles() throws SQLException {
        fixture.withTables();
        fixture.execute("create schema tenant_a");
        fixture.execute("create table tenant_a.note (text text primary key)");
        try (Connection connection = admin.connect()) {
            JdbcFixture.execute(connection, "create role tenant");
            JdbcFixture.execute(connection, "grant tenant to concordat");
            JdbcFixture.execute(connection, "grant all on schema public, tenant_a to tenant");
            JdbcFixture.execute(connection, "grant all on note, tenant_a.note to tenant");
            JdbcFixture.execute(connection, "create role rotated login password 'r'");
            JdbcFixture.execute(connection, "grant all on schema public to rotated");
            JdbcFixture.execute(connection, "grant all on all tables in schema public to rotated");
        }
    }

    @BeforeEach
    void clear() throws SQLException {
        try (Connection connection = admin.connect()) {
            for (String gid : fixture.prepared()) {
                JdbcFixture.execute(connection, "rollback prepared '" + gid + "'");
            }
        }
        fixture.execute("truncate note, tenant_a.note, concordat_fence");
    }

    @AfterAll
    void stop() {
        server.close();
    }

    private void commits() {
        assertThat(fixture.resource().commit(fixture.key("1")).result()).isEqualTo(CommitResult.DONE);
        assertThat(fixture.resource().commit(fixture.key("1")).result()).isEqualTo(CommitResult.DONE);
        assertThat(fixture.prepared()).isEmpty();
    }

    @Test
    void transactionRoleIsResetBeforePrepare() throws Exception {
        fixture.inBranch(connection -> {
            JdbcFixture.execute(connection, "set local role tenant");
            JdbcFixture.execute(connection, "insert into note values ('x')");
        });

        commits();
        assertThat(fixture.notes()).containsExactly("x");
    }

    @Test
    void sessionRoleIsResetForPrepareAndKeptAfterwards() throws Exception {
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = fixture.connect()) {
            JdbcFixture.local(connection, local -> {
                JdbcFixture.execute(local, "set role tenant");
                JdbcFixture.execute(local, "insert into note values ('x')");
            });
            try (var rows = connection.createStatement().executeQuery("select current_user")) {
                rows.next();
                assertThat(rows.getString(1)).isEqualTo("tenant");
            }
        } finally {
            binding.close();
        }

        commits();
    }

    @Test
    void sessionAuthorizationIsResetBeforePrepare() throws Exception {
        JdbcFixture superuser = new JdbcFixture(admin);
        BranchScope.Binding binding = superuser.begin(TestRules.EARLY_PREPARE);
        try (Connection connection = superuser.connect()) {
            JdbcFixture.local(connection, local -> {
                JdbcFixture.execute(local, "set session authorization tenant");
                JdbcFixture.execute(local, "insert into note values ('x')");
            });
        } finally {
            binding.close();
        }

        assertThat(fixture.query("select owner from pg_prepared_xacts")).containsExactly("postgres");
        assertThat(superuser.resource().commit(superuser.key("1")).result()).isEqualTo(CommitResult.DONE);
    }

    @Test
    void deferredTriggerFiresUnderTheApplicationsRole() throws Exception {
        fixture.execute("create table seen (who text)");
        fixture.execute("grant insert on seen to tenant");
        fixture.execute("create function see() returns trigger language plpgsql as"
                + " 'begin insert into seen values (current_user); return null; end'");
        fixture.execute("create constraint trigger sees after insert on note deferrable initially deferred"
                + " for each row execute function see()");
        try {
            fixture.inBranch(connection -> {
                JdbcFixture.execute(connection, "set local role tenant");
                JdbcFixture.execute(connection, "insert into note values ('x')");
            });

            commits();
            assertThat(fixture.query("select who from seen")).containsExactly("tenant");
        } finally {
            fixture.execute("drop table seen");
            fixture.execute("drop function see cascade");
        }
    }

    @Test
    void tenantSearchPathDoesNotAffectTheFence() throws Exception {
        fixture.inBranch(connection -> {
            JdbcFixture.execute(connection, "set local search_path = tenant_a");
            JdbcFixture.execute(connection, "insert into note values ('x')");
        });

        commits();
        assertThat(fixture.query("select text from tenant_a.note")).containsExactly("x");
        assertThat(fixture.query("select branch || ' ' || kind from public.concordat_fence"))
                .containsExactly("1 work");
    }

    @Test
    void tombstoneAppliesUnderAnySearchPath() throws Exception {
        BranchScope.Binding binding = fixture.begin(TestRules.EARLY_PREPARE);
        fixture.resource().rollback(fixture.key("1"));
        try (Connection connection = fixture.connect()) {
            assertThatThrownBy(() -> JdbcFixture.local(connection, local -> {
                        JdbcFixture.execute(local, "set local search_path = tenant_a");
                        JdbcFixture.execute(local, "insert into note values ('x')");
                    }))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("too late");
        } finally {
            binding.close();
        }
    }

    @Test
    void branchThatPhaseTwoCannotFinishIsNotPrepared() throws Exception {
        BranchScope.Binding binding = fixture.begin();
        try (Connection connection = fixture.connect(as("rotated", "r").connect())) {
            assertThatThrownBy(() -> JdbcFixture.local(
                            connection, local -> JdbcFixture.execute(local, "insert into note values ('x')")))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("phase two, which connects there as concordat, may not finish");
        } finally {
            binding.close();
        }
        assertThat(fixture.prepared()).isEmpty();
    }

    @Test
    void branchOfAnotherRoleIsReportedAsNeitherLostNorDone() throws Exception {
        JdbcFixture rotated = new JdbcFixture(as("rotated", "r"));
        rotated.inBranch(connection -> JdbcFixture.execute(connection, "insert into note values ('x')"));
        for (Order order : new Order[] {Order.COMMIT, Order.ABORT}) {
            assertThat(DirectOrders.send(fixture.resource(), order, rotated.key("1")))
                    .satisfies(response -> {
                        assertThat(response.result()).isIn(CommitResult.RETRY, AbortResult.RETRY);
                        assertThat(response.detail())
                                .contains(
                                        "prepared, owner rotated, this service is concordat: GRANT rotated TO concordat");
                    });
        }
        assertThatThrownBy(() -> fixture.resource().vote(rotated.key("1"))).hasMessageContaining("owner rotated");
        assertThat(fixture.resource().inDoubt()).hasSize(1);
        assertThat(fixture.resource().unfinishable()).singleElement().asString().contains("owner rotated");
    }

    @Test
    void branchIsFinishedOnceTheRoleIsGranted() throws Exception {
        JdbcFixture rotated = new JdbcFixture(as("rotated", "r"));
        rotated.inBranch(connection -> JdbcFixture.execute(connection, "insert into note values ('x')"));
        try (Connection connection = admin.connect()) {
            JdbcFixture.execute(connection, "grant rotated to concordat");
            assertThat(fixture.resource().commit(rotated.key("1")).result()).isEqualTo(CommitResult.DONE);
            JdbcFixture.execute(connection, "revoke rotated from concordat");
        }
        assertThat(fixture.notes()).containsExactly("x");
    }

    @Test
    void missingFencePrivilegeIsReportedWithTheGrant() throws Exception {
        fixture.inBranch(connection -> {});
        try (Connection connection = admin.connect()) {
            JdbcFixture.execute(connection, "create table own (id int)");
            JdbcFixture.execute(connection, "alter table own owner to rotated");
            JdbcFixture.execute(connection, "revoke insert on concordat_fence from rotated");
        }
        try {
            JdbcFixture rotated = new JdbcFixture(as("rotated", "r"));
            assertThatThrownBy(() -> rotated.inBranch(
                            connection -> JdbcFixture.execute(connection, "insert into own values (1)")))
                    .isInstanceOf(RefusedVoteException.class)
                    .hasMessageContaining("GRANT SELECT, INSERT ON concordat_fence");
        } finally {
            try (Connection connection = admin.connect()) {
                JdbcFixture.execute(connection, "grant insert on concordat_fence to rotated");
            }
        }
    }
}

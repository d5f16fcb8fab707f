package dev.concordat.participant.statements;

import static dev.concordat.participant.statements.StatementsService.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.jdbc.datasource.SessionSettingsCheck;
import dev.concordat.participant.internal.spring.properties.SessionSettingsProperties;
import dev.concordat.participant.internal.spring.properties.SessionSettingsProperties.Mode;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.protocol.BranchId;
import java.sql.Connection;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** Adds the cases that only PostgreSQL has. */
@ExtendWith(OutputCaptureExtension.class)
abstract class PostgresTenantsContract extends TenantsContract {

    private final StatementsService service;

    PostgresTenantsContract(StatementsService service) {
        super(service);
        this.service = service;
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "app.tenant"})
    void localSettingDoesNotReachTheNextCall(String declared) throws Exception {
        usePool(declared.isEmpty() ? Set.of() : Set.of(declared));
        caller.call(() -> as(RED, () -> jdbc.execute(setLocal(RED))));
        caller.call(() -> assertThat(tenantOf(jdbc)).isEmpty());
    }

    @Test
    void settingAndRoleDoNotReachLaterCalls() throws Exception {
        usePool(Set.of());
        caller.call(() -> as(RED, () -> jdbc.execute(setLocal(RED) + "; set local role pg_database_owner")));

        caller.call(() -> {
            assertThat(tenantOf(jdbc)).isEmpty();
            assertThat(jdbc.queryForObject("select current_user", String.class)).isNotEqualTo("pg_database_owner");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"app.other", "app.tenant"})
    void callThatOnlySetsAValueKeepsItFromLaterCalls(String declared) throws Exception {
        usePool(Set.of(declared));
        for (String value : new String[] {RED, BLUE}) {
            caller.call(() -> setConfig(value));
            assertThatThrownBy(() -> caller.call(() -> {
                        setConfig("undone");
                        throw new IllegalStateException("failed");
                    }))
                    .hasMessage("failed");
            caller.call(() -> assertThat(tenantOf(jdbc)).isEmpty());
        }
        caller.call(() -> add(jdbc, "a"));
        caller.commit();

        assertThat(service.queryEachSession("select concat(current_setting('app.tenant', true))"))
                .containsOnly("");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void builtInSettingDoesNotReachLaterCalls(boolean alreadyHeld) throws Exception {
        usePool(Set.of());
        String original = jdbc.queryForObject("show timezone", String.class);
        if (alreadyHeld) {
            caller.call(() -> add(jdbc, "a"));
        }
        for (String zone : new String[] {"Asia/Tokyo", "America/Lima"}) {
            caller.call(() -> jdbc.queryForList("select set_config('timezone', ?, false)", zone));
            caller.call(() -> assertThat(jdbc.queryForObject("show timezone", String.class))
                    .isEqualTo(original));
        }
        caller.call(() -> add(jdbc, "b"));
        caller.commit();

        assertThat(service.queryEachSession("show timezone")).containsOnly(original);
    }

    @ParameterizedTest
    @CsvSource({"search_path, second", "role, pg_database_owner"})
    void callThatOnlySetsItsSchemaOrRoleKeepsItFromLaterCalls(String name, String value) throws Exception {
        usePool(Set.of());
        caller.call(() -> add(jdbc, "a"));
        caller.call(() -> jdbc.queryForList("select set_config(?, ?, false)", name, value));

        caller.call(() ->
                assertThat(jdbc.queryForObject("show " + name, String.class)).isNotEqualTo(value));
    }

    /** The wrapper's reset reaches another session than the held one. */
    @Test
    void builtInSettingOfALocalTransactionDoesNotStayInThePool() throws Exception {
        use(Way.RESET_ALL, "main");
        caller.call(() -> as(RED, () -> {
            jdbc.queryForList("select set_config('timezone', 'Asia/Tokyo', false)");
            write("a");
        }));
        caller.commit();

        assertThat(service.queryEachSession("show timezone")).doesNotContain("Asia/Tokyo");
    }

    private void setConfig(String value) {
        jdbc.queryForList("select set_config('app.tenant', ?, false)", value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"select 1", "set local app.tenant = 'other'"})
    void localSettingSurvivesACallBack(String ofCallBack) throws Exception {
        usePool(Set.of());
        caller.call(() -> {
            as(RED, () -> jdbc.execute(setLocal(RED)));
            caller.call(new BranchId("1.1.1"), () -> as(BLUE, () -> jdbc.execute(ofCallBack)));

            assertThat(tenantOf(jdbc)).isEqualTo(RED);
        });
    }

    @Test
    void deferredTriggerSeesTheLastSettingThatWasKept() throws Exception {
        service.plain("main").execute("""
                drop table if exists audited; create table audited (n int);
                create or replace function audit() returns trigger language plpgsql as
                  $$begin insert into item (name) values (current_setting('app.tenant')); return null; end$$;
                create constraint trigger late after insert on audited initially deferred for each row execute function audit()
                """);
        usePool(Set.of());
        caller.call(() -> as(RED, () -> jdbc.execute(setLocal(RED) + "; insert into audited values (1)")));
        caller.call(() -> add(jdbc, "a"));
        assertThatThrownBy(() -> caller.call(() -> as(BLUE, () -> {
                    jdbc.execute(setLocal(BLUE));
                    add(jdbc, "a");
                })))
                .isInstanceOf(DuplicateKeyException.class);
        caller.commit();

        assertThat(service.committed("main")).containsExactly("a", RED);
    }

    @Test
    void openCursorPreventsAnotherTenantInItsSession() {
        DataSource source = use(Way.SET, "main");
        jdbc.setFetchSize(1);

        assertThatThrownBy(() -> caller.call(() -> as(
                        RED,
                        () -> jdbc.query("select generate_series(1, 3)", row -> {
                            tenant.set(BLUE);
                            try (Connection other = source.getConnection()) {
                                add(on(other), "b");
                            }
                        }))))
                .hasMessageContaining(SessionSettingsCheck.NAMES);
    }

    @Test
    void deferredTriggerPreventsAnotherTenantInItsSession() throws Exception {
        service.plain("main")
                .execute(
                        "create table checked (n int); create function nothing() returns trigger language plpgsql as 'begin return null; end';"
                                + " create constraint trigger late after insert on checked initially deferred for each row execute function nothing()");
        use(Way.SET, "main");
        caller.call(() -> jdbc.update("insert into checked values (1)"));
        caller.call(() -> write("a"));

        assertThatThrownBy(() -> caller.call(() -> as(BLUE, () -> write("b"))))
                .hasMessageContaining(SessionSettingsCheck.NAMES);
    }

    @Test
    void startFindsAWrapperOrAspectWhoseSettingIsNotDeclared(CapturedOutput output) {
        DataSource hiding = wrap(Way.SET, service.mainPool);
        check(Mode.REJECT, Set.of(), hiding);
        service.plain("main")
                .execute("create function tenant() returns text return current_setting('app.tenant');"
                        + " create table secured (owner text); create policy own on secured using (owner = tenant())");

        check(Mode.REJECT, Set.of("app.tenant"), hiding);
        check(Mode.REJECT, Set.of(), new LazyConnectionDataSourceProxy(service.mainPool));
        check(Mode.REJECT, Set.of(), wrap(Way.SET, service.dataSource("main")));
        check(Mode.ALLOW, Set.of(), hiding);
        assertThat(output).doesNotContain(SessionSettingsCheck.NAMES);
        assertThatThrownBy(() -> check(Mode.REJECT, Set.of(), hiding))
                .isInstanceOfSatisfying(
                        InvalidSettingException.class,
                        failure -> assertThat(failure.remedy()).contains(SessionSettingsCheck.NAMES + "=app.tenant"));
        assertThatThrownBy(() -> check(Mode.REJECT, Set.of("app.misspelt"), hiding))
                .isInstanceOf(InvalidSettingException.class);

        DataSource advised = advise(Way.SET);
        check(Mode.REJECT, Set.of("app.tenant"), advised);
        assertThatThrownBy(() -> check(Mode.REJECT, Set.of(), new LazyConnectionDataSourceProxy(advised)))
                .hasMessageContaining("is behind an aspect");
    }

    private static void check(Mode mode, Set<String> declared, DataSource source) {
        new SessionSettingsProperties(declared, mode).sourceCheck().accept("source", source);
    }
}

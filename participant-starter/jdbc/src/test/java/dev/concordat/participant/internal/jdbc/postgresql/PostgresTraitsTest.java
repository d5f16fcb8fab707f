package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.postgresql.PostgresTraits.Effect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the few properties that are detected in SQL text. */
class PostgresTraitsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "commit|COMMIT",
                "Commit and chain|COMMIT",
                "end|END",
                "abort|ABORT",
                "begin|BEGIN",
                "start transaction read write|START TRANSACTION",
                "rollback|ROLLBACK",
                "/* to */ rollback work|ROLLBACK",
                "prepare transaction 'x'|PREPARE TRANSACTION",
                "select 1; commit|COMMIT",
                "create function f() returns int begin atomic select 1; end; commit|COMMIT",
                "start /* c */ transaction|START TRANSACTION",
            })
    void transactionCommandIsFoundAtAnyPosition(String sql, String command) {
        assertThat(parse(sql).transactionCommand()).isEqualTo(command);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select 'commit; rollback'",
                "rollback to savepoint x",
                "rollback work to x",
                "prepare planned as select 1",
                "select case when true then 1 end",
                "do $$ begin perform 1; end $$",
                "select * from commitments",
                "/* a /* b */ ; commit */ select 1",
                "create function f() returns int begin atomic select case when true then 1 end; end",
                "-- commit\nselect 1",
            })
    void sameWordsInOtherContextsAreNotCommands(String sql) {
        assertThat(parse(sql).transactionCommand()).isNull();
    }

    @Test
    void notifyIsFoundAsAWordOnly() {
        assertThat(parse("NOTIFY x").has(Effect.MENTIONS_NOTIFY)).isTrue();
        assertThat(parse("select pg_notify('x', '')").has(Effect.MENTIONS_NOTIFY))
                .isTrue();
        assertThat(parse("select notify_by_mail from settings").has(Effect.MENTIONS_NOTIFY))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/* c */ SET ROLE a",
                "-- c\nset role a",
                "/* a /* b */ c */ set/**/role a",
                "select 'a\\'; reset all",
                "select e'a\\'', 'b''c'; discard all",
                "select a$b$, $1; set role a",
                "select date'a\\'; set role a",
                "select 1 as \"it's\"; set role a",
                "do $$ begin perform 1; set role a; end $$",
                "do 'begin /* c */ set role a; end'"
            })
    void sessionChangeIsFoundBehindCommentsAndLiterals(String sql) {
        assertThat(parse(sql).setsSessionState()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into n values ('a; set b', 'notify', 'read write', 'rollback to x', 'search_path', 'lo_put(')",
                "insert into n values (E'a\\'; set b', $x$ $$; set b $X$; set c $x$)",
                "select 1 as \"a; set b\" -- ; set b, pg_advisory_xact_lock(1)",
                "set  /* c */ local work_mem = '1MB'",
                "show transaction_read_only",
                "select 'unterminated; set b",
                "select e'\\"
            })
    void wordsInLiteralsAndCommentsHaveNoEffect(String sql) {
        assertThat(parse(sql).effects()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "select set_config('search_path', 'a', false)|SETS_SCHEMA",
                "select pg_catalog.\"set_config\"('transaction_read_only', 'off', true)|ENDS_READ_ONLY",
                "select set_config('lock_timeout', '1s', true)|MENTIONS_LOCK_TIMEOUT",
                "update pg_settings set setting = 'a' where name = 'search_path'|SETS_SCHEMA",
                "do $$ begin execute 'set search_path = a'; end $$|SETS_SCHEMA",
                "do $$ begin execute 'notify a'; end $$|MENTIONS_NOTIFY",
                "/* c */ do $$ begin perform lo_create(0); end $$|WRITES_LARGE_OBJECT",
                "do $$ begin perform pg_advisory_xact_lock(1); end $$|LOCKS_TRANSACTION",
            })
    void literalsCountWhereTheServerExecutesThem(String sql, Effect effect) {
        assertThat(parse(sql).effects()).contains(effect);
    }

    @Test
    void backslashEscapesAQuoteOnlyWithoutStandardStrings() {
        String sql = "select 'a\\''; set role a";

        assertThat(PostgresTraits.parse(sql, true).setsSessionState()).isTrue();
        assertThat(parse(sql).setsSessionState()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/* update */ (select 'delete')|true|false",
                "select 1 for update|false|false",
                "select 1; truncate n|false|false",
                "/* c */ insert into n values ('update')|false|true",
                "insert into n values (1) on conflict (i) do update set i = 2|false|false",
                "insert into n values (1); delete from n|false|false",
            })
    void classifiesQueriesAndInserts(String sql, boolean query, boolean insert) {
        assertThat(parse(sql).likelyReadOnly()).isEqualTo(query);
        assertThat(parse(sql).onlyInserts()).isEqualTo(insert);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "UPDATE n SET i = i + 1 RETURNING i|true",
                "with d as (delete from n returning i) select i from d|true",
                "select * from n for update|false",
                "with w as (select 'returning') select * from n for update|false",
            })
    void recognizesAWriteThatReturnsItsRows(String sql, boolean expected) {
        assertThat(parse(sql).returnsChangedRows()).isEqualTo(expected);
    }

    private static PostgresTraits parse(String sql) {
        return PostgresTraits.parse(sql, false);
    }
}

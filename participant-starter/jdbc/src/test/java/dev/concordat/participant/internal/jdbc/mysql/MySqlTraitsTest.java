package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MySqlTraitsTest {

    private static MySqlTraits parse(String sql) {
        return MySqlTraits.parse(sql, true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "commit",
                "# note\nBEGIN WORK",
                "select 1; start transaction",
                "/*!50000 xa prepare 'a' */",
                "SET @@session.autocommit=1",
                "set local autocommit = on",
                "SET @x = 1, autocommit = 0",
                "set names utf8mb4,session `autocommit` := 0, @x = 1",
                "set statement max_statement_time = 1 for set @x = 1, autocommit = 0",
                "SET STATEMENT sql_mode = '' FOR COMMIT",
                "rollback work"
            })
    void findsCommandsThatEndATransaction(String sql) {
        assertThat(parse(sql).transactionCommand()).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select '; commit'",
                "select 'it\\'s; commit'",
                "select `; commit`",
                "select 1 -- ; commit",
                "rollback to savepoint a",
                "begin not atomic select 1; end",
                "xa recover",
                "update commits set begin = 1",
                "update settings set a = 1, autocommit = 0",
                "set @autocommit = 1, @saved = @@autocommit",
                "set global autocommit = 1",
                "",
                "select 'open"
            })
    void ignoresLiteralsCommentsAndSimilarStatements(String sql) {
        assertThat(parse(sql).transactionCommand()).isNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "INSERT IGNORE INTO a(b) select b from c||a",
                "replace `s`.`my table` set b = 1|s|my table",
                "update low_priority s.a as x set b = 1|s|a",
                "update settings set b = 1||settings",
                "/* c */ delete quick from a where b = 1||a",
                "load data local infile 'f' into table a||a",
                "insert into_x values (1)||into_x"
            })
    void findsTheWrittenTable(String sql, @Nullable String schema, String name) {
        assertThat(parse(sql).targets()).containsExactly(new MySqlTraits.Table(schema, name));
    }

    @Test
    void namesNoTargetOfAnUpdateThatJoins() {
        assertThat(parse("update a join b on a.i = b.i set b.n = 1").targets()).isEmpty();
    }

    @Test
    void onlyPlainQueriesSeemToRead() {
        assertThat(parse("(select 'update') union select 2").likelyReadOnly()).isTrue();
        assertThat(parse("select 1 for update").likelyReadOnly()).isFalse();
        assertThat(parse("call p()").likelyReadOnly()).isFalse();
    }
}

package dev.concordat.participant.internal.jdbc.lostupdate.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.concordat.participant.internal.jdbc.dialect.SqlSyntax;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParsedSqlTest {

    private static final SqlSyntax STANDARD = new SqlSyntax('"', false, false, Set.of("set_config"), Set.of("now"));
    private static final SqlSyntax BACKTICKS = new SqlSyntax('`', true, true, Set.of(), Set.of());

    private static ParsedSql parse(String sql) {
        return ParsedSql.parse(sql, sql.contains("`") ? BACKTICKS : STANDARD);
    }

    /** A table is followed by its plain columns, the columns that its conditions give, and whether it is locked or hidden. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            select a, b as c from t where id = ?                                  | t [a, b] [id]
            SELECT ID, A FROM T WHERE ((ID = ?) AND (B = 'x')) FOR UPDATE         | t [id, a] [b, id] locked
            select "s"."t"."a" from "s"."t" where "s"."t"."id" = cast(? as uuid)  | t [a] [id]
            select `t`.`a` x from `t` where id = ? lock in share mode # c         | t [a] [id] locked
            select * from t where a between ? and ? and id = ? for key share      | t [*] [id]
            select a from t where id = ? or id = ?                                | t [a] []
            select a, coalesce(b, 0), not c, current_timestamp from t             | t [a] [] hidden
            select l.id, i.n from l left join i on i.id = l.item for update of l  | l [id] [] locked; i [n] []
            select p.n from b join p on b.id = p.id where b.id = ?                | b [] [id]; p [n] [id]
            select t.*, u.a from t, u                                             | t [*] []; u [a] []
            select * from t join u using (id)                                     | t [] [] hidden; u [] [] hidden
            select a from t where b in (select b from u, v) for update            | t [a] [] locked; u [] [] hidden; v [] [] hidden
            select a from t union select a from u                                 | t [] [] hidden; u [] [] hidden
            select a, count(*) from t group by a                                  | t [] [] hidden
            select a is distinct from b, c from t                                 | t [c] [] hidden
            """)
    void tracesTheColumnsOfAQuery(String sql, String expected) {
        assertThat(Objects.requireNonNull(parse(sql).query()).tables().stream().map(ParsedSqlTest::describe))
                .containsExactly(expected.split("; "));
    }

    private static String describe(TableRead read) {
        List<String> columns = read.star() >= 0
                ? List.of("*")
                : read.columns().values().stream().map(Name::value).toList();
        return read.table().value() + " " + columns + " " + read.conditions().keySet()
                + (read.locked() ? " locked" : "") + (read.hidesValues() ? " hidden" : "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            update t set a = ?, b = now() where id = ?                           | [APPLICATION, CLOCK] [id] []
            update t set value = value + 1 where id = ? returning value          | [COLUMNS] [id] [] own
            update t x set a = cast(? as timestamp with time zone) where x.id=?; | [APPLICATION] [id] []
            update t set a = case id when ? then ? end where id in (?, ?)        | [APPLICATION] [id] []
            update t set a = ?::"s"."kind" where id = ? and a > ?                | [APPLICATION] [id] [a > ?] own
            update t set a = 'where ?' /* ? */ where b = ? or c = ?              | [APPLICATION] [] [b = ? or c = ?]
            delete x from `t` x where x.a = ? and b is null                      | [] [a] [b is null]
            delete from t                                                        | [] [] []
            insert into t (id, a) values (?, ?) on conflict (id) do update set a = excluded.a          | [APPLICATION] [id] []
            insert into t as x (a, id) values (1, ?) on conflict (id) do update set a = x.a + 1        | [COLUMNS] [id] [] own
            insert into `t` (id, a, b) values (?, ?, ?) as n on duplicate key update a = n.a, b = values(b) | [APPLICATION, APPLICATION] [id] []
            merge into t as x using (select cast(? as int) id, ? as a) as s on (x.id = s.id) when matched then update set a = s.a | [APPLICATION] [id] []
            """)
    void splitsAWrite(String sql, String expected) {
        Overwrite write = Objects.requireNonNull(parse(sql).overwrite());

        assertThat(write.assignments().stream()
                                .map(Overwrite.Assignment::origin)
                                .toList() + " " + write.keyColumns() + " "
                        + write.filters().stream().map(Fragment::text).toList()
                        + (write.readsOwnColumn() ? " own" : ""))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set a = u.a from u where u.id = t.id",
                "update t join u on u.id = t.id set t.a = ?",
                "update t set (a, b) = (?, ?) where id = ?",
                "update t set a = ? where id = nextval('s')",
                "update t set a = ? where id = (@n := @n + 1)",
                "update t set a = ? order by id limit 1",
                "update ignore t set a = ?",
                "update t set a = ? where current of c",
                "update t set a = ?; update u set a = ?",
                "delete from t using u where u.id = t.id",
                "insert into t values (?) on conflict (id) do update set a = ?",
                "insert into t (id, a) values (?, ?), (?, ?) on conflict (id) do update set a = excluded.a",
                "insert into t (id, a) values (?, ?) on conflict (id) do update set a = excluded.a where t.a < 5",
                "insert into t (id, a) values (?, ?) on conflict on constraint c do update set a = excluded.a",
                "insert into t (id, a) select ?, ? on conflict (id) do update set a = excluded.a",
                "insert into t (a, id) values (?, ?) on duplicate key update a = values(a)",
                "replace into t (id, a) values (?, ?)",
                "merge into t using u on u.id = t.id when matched then delete",
                "with gone as (delete from t returning *) select * from gone",
                "{call restock(?)}"
            })
    void unusualWriteIsNotCheckedButCountsAsTheCallersOwn(String sql) {
        ParsedSql parsed = parse(sql);

        assertThat(parsed.overwrite()).isNull();
        assertThat(parsed.effect()).isIn(ParsedSql.Effect.CHANGE, ParsedSql.Effect.UNKNOWN);
        assertThat(parsed.mayWrite()).isTrue();
    }

    /** The server must get the chance to accept or reject any text. */
    @Test
    void parsesAnySequenceOfTokens() {
        List<String> starts = List.of(
                "select",
                "update t set",
                "delete from",
                "insert into",
                "insert into t (t) values (?) on",
                "merge into t using (select",
                "with",
                "");
        String[] parts =
                "conflict duplicate when matched values select from where set for update of join on and or in between as case end cast t . , * = ( ) ? ; :: ' \" ` $$ /* 1"
                        .split(" ", -1);
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            String sql = starts.get(round % starts.size()) + " "
                    + random.ints(random.nextInt(12), 0, parts.length)
                            .mapToObj(part -> parts[part])
                            .collect(Collectors.joining(" "));
            assertThatCode(() -> parse(sql)).as(sql).doesNotThrowAnyException();
        }
    }
}

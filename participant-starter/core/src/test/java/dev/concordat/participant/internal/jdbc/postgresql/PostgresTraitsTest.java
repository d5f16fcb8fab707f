package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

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
            })
    void transactionCommandIsFoundAtAnyPosition(String sql, String command) {
        assertThat(PostgresTraits.parse(sql).transactionCommand()).isEqualTo(command);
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
                "-- commit\nselect 1",
            })
    void sameWordsInOtherContextsAreNotCommands(String sql) {
        assertThat(PostgresTraits.parse(sql).transactionCommand()).isNull();
    }

    @Test
    void notifyIsFoundAsAWordOnly() {
        assertThat(PostgresTraits.parse("NOTIFY x").mentionsNotify()).isTrue();
        assertThat(PostgresTraits.parse("select pg_notify('x', '')").mentionsNotify())
                .isTrue();
        assertThat(PostgresTraits.parse("select notify_by_mail from settings").mentionsNotify())
                .isFalse();
    }
}

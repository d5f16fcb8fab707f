package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MySqlAssignmentsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            USE `a b`                                                            | [search_path]                  | standalone
            set role a                                                           | [role]                         | standalone
            SET @Tenant := ?, @@session.time_zone = 'a,b'                        | [@tenant, time_zone]           | standalone
            set session sql_mode = concat(@@sql_mode, ',a')                      | [sql_mode]                     | standalone
            SET @tenant = NULLIF(lower(?), '')                                   | [@tenant]                      | standalone
            set @n = nullif(f(?), '')                                            | [@n]                           | joins
            set @n = row_count()                                                 | [@n]                           | joins
            set @n = concat(a.concat(1))                                         | [@n]                           | joins
            set @n = @n + 1                                                      | [@n]                           | joins
            set @n = (select 1)                                                  | [@n]                           | joins
            set global a = 1, b = 2                                              | [b]                            | opaque
            set @@global.a = 1                                                   | []                             | opaque
            set autocommit = 0                                                   | []                             | opaque
            set session transaction read write                                   | []                             | opaque
            """)
    void findsTheLastingChanges(String sql, String names, String kind) {
        VariableChange change = MySqlTraits.parse(sql, false).variableChange();

        assertThat(new TreeSet<>(change.lasting())).hasToString(names);
        assertThat(change.opaque() ? "opaque" : change.standalone() ? "standalone" : "joins")
                .isEqualTo(kind);
    }
}

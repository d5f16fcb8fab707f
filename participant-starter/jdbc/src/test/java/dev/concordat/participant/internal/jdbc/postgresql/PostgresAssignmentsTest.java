package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresAssignmentsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            /* x */ SET SESSION "App.Tenant"='a;b'                               | [app.tenant]                   | standalone
            set schema 'a'; set role b                                           | [role, search_path]            | standalone
            set session authorization a                                          | [role, session_authorization]  | standalone
            discard all                                                          | [role, search_path]            | standalone
            select set_config('a.b', '', false), set_config('a.c', ?, false)     | [a.b, a.c]                     | standalone
            select set_config('search_path', quote_ident(?), false)              | [search_path]                  | standalone
            select set_config('a.b', nullif(lower(cast(? as text)), ''), false)  | [a.b]                          | standalone
            ~select set_config('a.b', quote_ident(?) || ', b', false)~           | [a.b]                          | standalone
            select set_config('a.b', a.lower(?), false)                          | [a.b]                          | joins
            select set_config('a.b', my_lower(?), false)                         | [a.b]                          | joins
            select set_config('a.b', lower(f(?)), false)                         | [a.b]                          | joins
            select set_config('a.b', lower(current_user), false)                 | [a.b]                          | joins
            select set_config('a.b', f(1, true), false)                          | [a.b]                          | joins
            select set_config('a.b', ?, false) from t                            | [a.b]                          | joins
            set a.b = 1; delete from t                                           | [a.b]                          | joins
            select set_config('a.b', ?, true)                                    | []                             | joins
            set local a.b = 1                                                    | []                             | joins
            set constraints all deferred                                         | []                             | joins
            update t set role = 1                                                | []                             | joins
            set default_transaction_read_only = off                              | []                             | opaque
            select set_config('a'' b', '', false)                                | []                             | opaque
            do $$ begin set a.b = 1; end $$                                      | []                             | opaque
            """)
    void findsTheLastingChanges(String sql, String names, String kind) {
        VariableChange change = PostgresTraits.parse(sql, false).variableChange();

        assertThat(new TreeSet<>(change.lasting())).hasToString(names);
        assertThat(change.opaque() ? "opaque" : change.standalone() ? "standalone" : "joins")
                .isEqualTo(kind);
    }
}
